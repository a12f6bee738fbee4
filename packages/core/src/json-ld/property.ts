/** Reads and writes the stored values of one property of a node. */
import { normalizeJson } from '../codec/json.ts'
import { takesMore } from '../codec/utf8.ts'
import * as limits from '../limits.ts'
import { pushTo } from '../lists.ts'
import type { OrMap } from '../types/or-map.ts'
import { type Entry, type Mode, readEntries, type ValueKeys } from './entries.ts'
import { EditedSequence } from './sequence.ts'
import { digest, isList, prefixOf, type Term, termKey } from './terms.ts'
import { assignVersion, noteOriginal } from './undo.ts'

const byText = (a: string, b: string): number => Number(a > b) - Number(a < b)

/** Throws unless a term fits into a stored value. The items of a list are checked one by one. */
export function checkTerm(term: Term): void {
  for (const item of isList(term) ? term : [term]) {
    // The envelope stands for the largest one that an item is stored in.
    normalizeJson(isList(item) || item.length > limits.keyBytesMax ? { v: item, id: ' '.repeat(32) } : item)
  }
}

/** The state of a property at one moment. Create a new instance after each write. */
export class Property {
  /** All values. If the property has a mode, the winner is first. */
  readonly entries: Entry[]
  /** The mode from the schema or, failing that, the one that the values were written with. */
  readonly mode: Mode | undefined
  readonly #node: () => OrMap
  readonly #predicate: string
  readonly #keys: ValueKeys

  constructor(node: () => OrMap, predicate: string, keys: ValueKeys, declared: Mode | undefined) {
    this.#node = node
    this.#predicate = predicate
    this.#keys = keys
    this.entries = [...keys.keys()].sort().flatMap((key) => readEntries(node(), key, keys))
    this.mode = declared ?? this.entries.find(({ mode }) => mode)?.mode
    // Ties stay in the order of their keys, so that editing a text never changes the winner.
    this.entries.sort((a, b) => (this.mode ? b.timeMicros - a.timeMicros : byText(termKey(a.term), termKey(b.term))))
  }

  /** The visible values. */
  get terms(): Term[] {
    return distinct(this.entries.slice(0, this.mode ? 1 : undefined).map(({ term }) => term))
  }

  /** The values that lost against the visible one. */
  get conflicts(): Term[] {
    return this.mode ? distinct(this.entries.map(({ term }) => term)).slice(1) : []
  }

  /** The visible list that a handle edits. The choice among several does not depend on their edits. */
  get list(): Entry | undefined {
    const lists = this.entries.slice(0, this.mode ? 1 : undefined).filter(({ term }) => isList(term))
    return lists.sort((a, b) => byText(a.key, b.key))[0]
  }

  /** Whether the visible values are exactly `terms`. */
  shows(terms: readonly Term[]): boolean {
    const visible = this.terms
    return visible.length === terms.length && without(terms, visible).length === 0
  }

  /** Returns the values after a merge. One value replaces that of a single property, and one list the only list. */
  merged(terms: readonly Term[]): Term[] {
    if (this.mode && distinct(terms).length === 1) return distinct(terms)
    const replacesList = [terms, this.terms].every((each) => each.filter(isList).length === 1)
    const kept = this.terms.filter((term) => !(replacesList && isList(term)))
    return [...kept, ...without(terms, kept)]
  }

  /** Writes members of a set again, so that they survive a concurrent removal. */
  renew(terms: readonly Term[]): void {
    const renewed = new Set(this.mode ? [] : terms)
    for (const { key, term } of this.entries) if (renewed.has(term)) this.#node().setLww(key, term)
  }

  /** Makes `terms` the only values, writing only the difference. */
  write(terms: readonly Term[]): void {
    const [winner, loser] = this.entries
    const [term, other] = terms
    const isSingle = this.mode === 'single' && typeof term === 'string' && !other
    if (!isSingle || !winner || isList(winner.term) || this.#keys.get(winner.key)?.length) this.#writeOriginals(terms)
    else if (loser || winner.term !== term) {
      this.#node().setLww(winner.key, { single: term, replaces: true })
      for (const key of this.#keys.keys()) if (key !== winner.key) this.#remove(key)
    }
  }

  #writeOriginals(terms: readonly Term[]): void {
    const mode = terms.length > 1 ? undefined : this.mode
    const spare = new Map<string, Entry[]>()
    // A value with a mode would hide the others, so it is written anew if the property becomes a set.
    for (const entry of this.entries)
      if (mode ? !entry.isReplacement : !entry.mode) pushTo(spare, termKey(entry.term), entry)
    const kept = new Set<string>()
    const missing = terms.filter((term) => {
      const entry = spare.get(termKey(term))?.shift()
      if (entry !== undefined) kept.add(entry.key)
      return entry === undefined
    })
    const [entry, edited] = this.#editable(mode, [...spare.values()].flat(), missing) ?? []
    if (entry && edited) {
      assignVersion(this.#node(), entry, edited)
      kept.add(entry.key)
    }
    for (const key of this.#keys.keys()) if (!kept.has(key)) this.#remove(key)
    for (const term of missing) if (term !== edited) kept.add(this.#add(term, mode, kept))
  }

  /** Finds a text or list of which one of the missing terms is a new version. */
  #editable(mode: Mode | undefined, spare: Entry[], missing: Term[]): [Entry, Term] | undefined {
    const [entry, otherEntry] = mode ? this.entries.slice(0, 1) : spare.filter(({ term }) => isList(term))
    const [term, otherTerm] = mode ? missing : missing.filter(isList)
    if (!entry || entry.isReplacement || !term || otherEntry || otherTerm) return undefined
    const isText = mode === 'text' && prefixOf(term) !== undefined && prefixOf(term) === prefixOf(entry.term)
    return isText || (isList(term) && isList(entry.term)) ? [entry, term] : undefined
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
    if (mode === 'text' || isList(term)) noteOriginal(this.#node(), key, value)
    this.#node().setLww(key, value)
    if (original !== term) new EditedSequence(this.#node(), key, original, []).assign(term)
    return key
  }
}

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
