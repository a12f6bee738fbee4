/** Reads and writes the stored values of one property of a node. */
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import { isObject } from '../codec/json-shapes.ts'
import { takesMore } from '../codec/utf8.ts'
import * as limits from '../limits.ts'
import { pushTo } from '../lists.ts'
import type { OrMap } from '../types/or-map.ts'
import { EditedSequence } from './sequence.ts'
import { digest, idOf, isList, isTerm, prefixOf, type Term, termKey } from './terms.ts'

/** How a property with one value merges. A property without a mode is a set. */
export type Mode = 'single' | 'text'

/** The keys of a property's values, each with the last parts of the keys of its edits. */
export type ValueKeys = Map<string, string[]>

export interface Entry {
  readonly key: string
  readonly term: Term
  readonly mode: Mode | undefined
  sequence(): EditedSequence
}

const byText = (a: string, b: string): number => Number(a > b) - Number(a < b)

/** Throws unless a term fits into a stored value. The items of a list are checked one by one. */
export function checkTerm(term: Term): void {
  for (const item of isList(term) ? term : [term]) {
    // The envelope stands for the largest one that an item is stored in.
    normalizeJson(isList(item) || item.length > limits.keyBytesMax ? { v: item, id: ' '.repeat(32) } : item)
  }
}

function unwrap(stored: JsonValue | undefined): { readonly term?: Term; readonly mode?: Mode } {
  if (!isObject(stored)) return isTerm(stored) ? { term: stored } : {}
  const mode = 'text' in stored ? 'text' : 'single'
  const term = stored[mode]
  return isTerm(term) ? { term, mode } : {}
}

function readEntry(node: OrMap, key: string, edits: readonly string[]): Entry | undefined {
  const { term, mode } = unwrap(node.getLww(key))
  const original = term ?? (key.includes('\t[') ? [] : '"')
  const sequence = () => new EditedSequence(node, key, original, edits)
  if (edits.length === 0 || idOf(original) !== undefined) return term ? { key, term, mode, sequence } : undefined
  const edited = sequence()
  // Insertions outlive a concurrent removal of the original.
  if (term === undefined && edited.items.length === 0) return undefined
  return { key, term: edited.term, mode: isList(original) ? mode : 'text', sequence: () => edited }
}

/** The state of a property at one moment. Create a new instance after each write. */
export class Property {
  /** All values. If the property has a mode, the winner is first. */
  readonly entries: Entry[] = []
  /** The mode from the schema or, failing that, the one that the values were written with. */
  readonly mode: Mode | undefined
  readonly #node: () => OrMap
  readonly #predicate: string
  readonly #keys: ValueKeys

  constructor(node: () => OrMap, predicate: string, keys: ValueKeys, declared: Mode | undefined) {
    this.#node = node
    this.#predicate = predicate
    this.#keys = keys
    for (const [key, edits] of keys) {
      const entry = readEntry(node(), key, edits)
      if (entry !== undefined) this.entries.push(entry)
    }
    this.entries.sort((a, b) => byText(termKey(a.term), termKey(b.term)) || byText(a.key, b.key))
    this.mode = declared ?? this.entries.find(({ mode }) => mode)?.mode
    const timeOf = ({ key }: Entry): number => node().writes(key)[0]?.timeMicros ?? -1
    // Ties are broken by key, so that editing a text never changes the winner.
    if (this.mode) this.entries.sort((a, b) => timeOf(b) - timeOf(a) || byText(a.key, b.key))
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

  /** Makes `terms` the only values, writing only the difference. */
  write(terms: readonly Term[]): void {
    const mode = terms.length > 1 ? undefined : this.mode
    const spare = new Map<string, Entry[]>()
    // A value with a mode would hide the others, so it is written anew if the property becomes a set.
    for (const entry of this.entries) if (mode || !entry.mode) pushTo(spare, termKey(entry.term), entry)
    const kept = new Set<string>()
    const missing = terms.filter((term) => {
      const entry = spare.get(termKey(term))?.shift()
      if (entry !== undefined) kept.add(entry.key)
      return entry === undefined
    })
    const [entry, edited] = this.#editable(mode, [...spare.values()].flat(), missing) ?? []
    if (entry && edited) {
      entry.sequence().assign(edited)
      kept.add(entry.key)
    }
    for (const key of this.#keys.keys()) if (!kept.has(key)) this.#remove(key)
    for (const term of missing) if (term !== edited) kept.add(this.#add(term, mode, kept))
  }

  /** Finds a text or list of which one of the missing terms is a new version. */
  #editable(mode: Mode | undefined, spare: Entry[], missing: Term[]): [Entry, Term] | undefined {
    const [entry, otherEntry] = mode ? this.entries.slice(0, 1) : spare.filter(({ term }) => isList(term))
    const [term, otherTerm] = mode ? missing : missing.filter(isList)
    if (!entry || !term || otherEntry || otherTerm) return undefined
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
    this.#node().setLww(key, mode ? { [mode]: original } : original)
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
