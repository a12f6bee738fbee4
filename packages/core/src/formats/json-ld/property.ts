/** Reads and writes the stored values of one property of a node. */
import { normalizeJson } from '../../codec/json.ts'
import { takesMore } from '../../codec/utf8.ts'
import { isReproducible } from '../../kernel/reproducible.ts'
import * as limits from '../../limits.ts'
import { pushTo } from '../../lists.ts'
import type { OrMap } from '../../types/or-map.ts'
import { type Entry, readEntries, retagged, TAG, type ValueKeys } from './entries.ts'
import { byText, hasOrder, inOrder, isReordered, ORDERED_VALUES_MAX, writeOrder } from './order.ts'
import { type Mode, obeys, type Rule, slotOf } from './rules.ts'
import { EditedSequence } from './sequence.ts'
import { digest, isList, prefixOf, type Term, termKey } from './terms.ts'
import { assignVersion, noteOriginal } from './undo.ts'

/** Throws unless a term fits into a stored value. The items of a list are checked one by one. */
export function checkTerm(term: Term): void {
  for (const item of isList(term) ? term : [term]) {
    // The envelope stands for the largest one that an item is stored in.
    normalizeJson(isList(item) || item.length > limits.keyBytesMax ? { v: item, id: ' '.repeat(32) } : item)
  }
}

/** The state of a property at one moment. Create a new instance after each write. */
export class Property {
  /** The declared rule or, failing that, the one that the values were written with. */
  readonly rule: Rule | undefined
  /** The visible values, in order. */
  readonly shown: Entry[]
  /** All values. If the property has a rule, the newest is first. */
  readonly #entries: Entry[]
  readonly #node: () => OrMap
  readonly #predicate: string
  readonly #keys: ValueKeys
  readonly #isDeclared: boolean

  constructor(node: () => OrMap, predicate: string, keys: ValueKeys, declared: Rule | undefined) {
    this.#node = node
    this.#predicate = predicate
    this.#keys = keys
    this.#isDeclared = declared !== undefined
    const isPerLanguage = declared?.isPerLanguage === true
    const entries = [...keys.keys()].sort().flatMap((key) => readEntries(node(), key, keys, isPerLanguage))
    const mode = entries.find((entry) => entry.mode)?.mode
    const rule = declared ?? (mode && { mode, isPerLanguage })
    this.rule = rule
    // Ties stay in the order of their keys, so that editing a text never changes the winner.
    this.#entries = rule ? entries.sort((a, b) => b.timeMicros - a.timeMicros) : entries
    const shown = rule
      ? [...new Map(entries.toReversed().map((each) => [slotOf(rule, each.term), each])).values()]
      : entries
    this.shown = shown.length > 1 ? inOrder(node(), predicate, shown) : shown
  }

  /** The mode of a property that has one value in total. Only such values are marked. */
  get #mode(): Mode | undefined {
    return this.rule?.isPerLanguage ? undefined : this.rule?.mode
  }

  /** The visible values. */
  get terms(): Term[] {
    return distinct(termsOf(this.shown))
  }

  /** The values that lost against the visible ones. */
  get conflicts(): Term[] {
    return this.rule ? without(distinct(termsOf(this.#entries)), this.terms) : []
  }

  /** The visible list that a handle edits. The choice among several does not depend on their edits. */
  get list(): Entry | undefined {
    return this.shown.filter(({ term }) => isList(term)).sort((a, b) => byText(a.key, b.key))[0]
  }

  /** Whether the visible values are exactly `terms`. Their order counts only if the property has one. */
  shows(terms: readonly Term[]): boolean {
    const visible = this.terms
    if (visible.length !== terms.length || without(terms, visible).length > 0) return false
    return terms.length < 2 || !isReordered(visible, terms) || !hasOrder(this.#node(), this.#predicate, this.shown)
  }

  /** Returns the visible values, with `terms` in place of those that the rule allows only one of. */
  replaced(terms: readonly Term[], present: readonly Term[] = this.terms): Term[] {
    const { rule } = this
    if (!rule) return [...present, ...terms]
    const added = new Map<string, Term[]>()
    for (const term of terms) pushTo(added, slotOf(rule, term), term)
    // A slot that is in both maps keeps its place, and gets the added values.
    return [
      ...new Map([...present.map((term): [string, Term[]] => [slotOf(rule, term), [term]]), ...added]).values(),
    ].flat()
  }

  /** Returns the values after a merge. Values replace those that they compete with, and one list the only list. */
  merged(terms: readonly Term[]): Term[] {
    if (this.rule && (this.#isDeclared || obeys(this.rule, distinct(terms)))) return this.replaced(terms)
    const replacesList = [terms, this.terms].every((each) => each.filter(isList).length === 1)
    const kept = this.terms.filter((term) => !(replacesList && isList(term)))
    return without(kept, terms).length === 0 ? [...terms] : [...kept, ...without(terms, kept)]
  }

  /** Writes members of a set again, so that they survive a concurrent removal. Returns whether there were any. */
  renew(terms: readonly Term[]): boolean {
    const members = new Set(this.rule ? [] : terms)
    const renewed = this.shown.filter(({ key, term }) => members.has(term) && !this.#keys.get(key)?.length)
    for (const { key, term } of renewed) this.#node().setLww(key, term)
    return renewed.length > 0
  }

  /** Makes `terms` the only values, writing only the difference. `arrange` then stores their order. */
  write(terms: readonly Term[]): void {
    const [winner, loser] = this.#entries
    const [term, other] = terms
    const isSingle = this.#mode === 'single' && typeof term === 'string' && !other
    if (!isSingle || !winner || isList(winner.term) || this.#keys.get(winner.key)?.length) this.#writeOriginals(terms)
    else if (loser || winner.term !== term) {
      this.#node().setLww(winner.key, { single: term, replaces: true })
      for (const key of this.#keys.keys()) if (key !== winner.key) this.#remove(key)
    }
  }

  /** Puts the visible values in the order of `terms`. */
  arrange(terms: readonly Term[]): void {
    const { shown } = this
    if (shown.length > ORDERED_VALUES_MAX) this.#node().remove(this.#predicate)
    if (shown.length < 2 || shown.length > ORDERED_VALUES_MAX) return
    const byTerm = new Map<string, Entry[]>()
    for (const entry of shown) pushTo(byTerm, termKey(entry.term), entry)
    const wanted = terms.flatMap((term) => byTerm.get(termKey(term))?.shift() ?? [])
    const isKept = wanted.every((entry, i) => entry === shown[i]) && hasOrder(this.#node(), this.#predicate, shown)
    if (!isKept) writeOrder(this.#node(), this.#predicate, wanted)
  }

  #writeOriginals(terms: readonly Term[]): void {
    const mode = terms.length > 1 ? undefined : this.#mode
    const spare = new Map<string, Entry[]>()
    // A value with a mode would hide the others, so it is written anew if the property becomes a set.
    for (const entry of this.#entries)
      if (mode ? !entry.isReplacement : !entry.mode) pushTo(spare, termKey(entry.term), entry)
    const kept = this.#untouchedConflicts(terms)
    const missing = new Set<number>()
    for (const [i, term] of terms.entries()) {
      const entry = spare.get(termKey(term))?.shift()
      if (entry === undefined) missing.add(i)
      else kept.add(entry.key)
    }
    if (mode === 'text' && missing.has(0) && this.#retag(terms[0] as Term, kept)) missing.clear()
    const versions = this.#newVersions(
      mode,
      [...spare.values()].flat(),
      terms.filter((_, i) => missing.has(i)),
    )
    for (const [term, entry] of versions) {
      assignVersion(this.#node(), entry, term)
      kept.add(entry.key)
    }
    for (const key of this.#keys.keys()) if (!kept.has(key)) this.#remove(key)
    for (const [i, term] of terms.entries())
      if (missing.has(i) && !versions.has(term)) kept.add(this.#add(term, mode, kept))
    if (terms.length === 0 && this.#keys.size > 0) this.#node().remove(this.#predicate)
  }

  /** Changes only the language or datatype of the text, if that gives `term`. Concurrent edits then still apply. */
  #retag(term: Term, kept: Set<string>): boolean {
    const [node, [entry], tag] = [this.#node(), this.shown, prefixOf(term)]
    if (entry?.mode !== 'text' || !node.has(entry.key) || isReproducible(node)) return false
    if (tag === undefined || retagged(entry.term, tag) !== term) return false
    node.setLww(`${entry.key}\t${TAG}`, tag)
    kept.add(entry.key)
    return true
  }

  /** Returns the keys of the hidden values that stay, because only other languages change. */
  #untouchedConflicts(terms: readonly Term[]): Set<string> {
    const { rule } = this
    if (!rule?.isPerLanguage) return new Set()
    const changed = [...without(terms, this.terms), ...without(this.terms, terms)].map((term) => slotOf(rule, term))
    const stays = (entry: Entry): boolean =>
      changed.length > 0 && !changed.includes(slotOf(rule, entry.term)) && this.shown.every(({ mode }) => !mode)
    return new Set(this.#entries.filter((entry) => !entry.mode && stays(entry)).map(({ key }) => key))
  }

  /** Pairs missing terms with the texts or the list of which they are new versions. */
  #newVersions(mode: Mode | undefined, spare: Entry[], missing: Term[]): Map<Term, Entry> {
    const versions = new Map<Term, Entry>()
    const candidates = mode ? this.shown : spare
    const pair = (entries: Entry[], [term, otherTerm]: Term[]): void => {
      const [entry, otherEntry] = entries
      if (entry && !entry.isReplacement && term && !otherEntry && !otherTerm) versions.set(term, entry)
    }
    pair(
      candidates.filter(({ term }) => isList(term)),
      missing.filter(isList),
    )
    if (this.rule?.mode !== 'text' || !(mode || this.rule.isPerLanguage)) return versions
    for (const entry of candidates.filter((each) => this.shown.includes(each))) {
      const prefix = prefixOf(entry.term)
      if (prefix !== undefined)
        pair(
          [entry],
          missing.filter((term) => prefixOf(term) === prefix),
        )
    }
    return versions
  }

  #remove(key: string): void {
    this.#node().remove(key)
    for (const edit of this.#keys.get(key) ?? []) this.#node().remove(`${key}\t${edit}`)
  }

  #add(term: Term, mode: Mode | undefined, taken: Set<string>): string {
    const first = `${this.#predicate}\t${isList(term) ? '[' : ''}${digest(termKey(term))}`
    let key = first
    for (let count = 1; taken.has(key); count += 1) key = first + count
    const original = isList(term) && takesMore(termKey(term), limits.valueBytesMax / 2) ? [] : term
    const value = mode ? { [mode]: original } : original
    if (this.rule?.mode === 'text' || isList(term)) noteOriginal(this.#node(), key, value)
    this.#node().setLww(key, value)
    if (original !== term) new EditedSequence(this.#node(), key, original, []).assign(term)
    return key
  }
}

const termsOf = (entries: readonly Entry[]): Term[] => entries.map(({ term }) => term)

/** Removes duplicates. Equal lists are different values in RDF, unless they are empty. */
export function distinct(terms: readonly Term[]): Term[] {
  if (terms.length < 2) return [...terms]
  return [...new Map(terms.map((term, i) => [isList(term) && term.length > 0 ? i : termKey(term), term])).values()]
}

/** Removes one occurrence of each of `others`. */
export function without(terms: readonly Term[], others: readonly Term[]): Term[] {
  const left = new Map<string, Term[]>()
  for (const term of others) pushTo(left, termKey(term), term)
  return terms.filter((term) => left.get(termKey(term))?.pop() === undefined)
}
