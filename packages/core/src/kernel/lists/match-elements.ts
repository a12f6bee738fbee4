/**
 * Matches the elements of an array to those of its new value, so that concurrent edits stay with the right element. The
 * criteria, from strongest to weakest:
 *
 * 1. the same id;
 * 2. equal content;
 * 3. the same strings, if no other element has them: a record whose numbers or flags changed;
 * 4. between the same neighbours, at least half of the values in common.
 *
 * If equally many old and new elements remain between the same neighbours, they count as replaced, not edited.
 */

import { difference, isSameJson } from '../../codec/difference.ts'
import { definedEntries, type JsonValue } from '../../codec/json.ts'
import { isArray, isObject, isScalar, type JsonArray } from '../../codec/json-shapes.ts'
import { canonicalText } from '../../codec/value-key.ts'
import { unmoved } from '../../diff/order.ts'
import { firstWhere, pushTo } from '../../lists.ts'

/** Where an element of the new array comes from. */
export interface Origin {
  /** The element's index in the old array. */
  readonly from: number
  /** Whether the new element replaces the old one, instead of being an edited version of it. */
  readonly replaces?: boolean
}

const ID_KEYS = ['id', '_id', 'uuid']
/** Maximum number of pairs compared per gap. In larger gaps only nearby elements are compared. */
const COMPARISONS_MAX = 10_000
const DISTANCE_MIN = 4
/** The longest array of numbers treated as a vector: enough for a 4×4 matrix. */
const VECTOR_LENGTH_MAX = 16

/** Returns a record's id as a string, or undefined if the value has no id. */
function idOf(value: JsonValue): string | undefined {
  if (!isObject(value)) return undefined
  const key = ID_KEYS.find((name) => typeof value[name] === 'string' || typeof value[name] === 'number')
  return key && key + JSON.stringify(value[key])
}

/** Whether two values are records with different ids. */
export function haveOtherIds(a: JsonValue, b: JsonValue): boolean {
  const one = idOf(a)
  const other = idOf(b)
  return one !== undefined && other !== undefined && one !== other
}

/** The origin of each element of `after`; undefined for a new one. O(size of both + n log n). */
export function matchElements(before: JsonArray, after: JsonArray): readonly (Origin | undefined)[] {
  if (isTupleEdit(before, after)) return after.map((_, from) => ({ from }))
  const matching = new Matching(before, after)
  const { start, end } = difference(before, after, isSameJson)
  for (let i = 0; i < start; i += 1) matching.pair(i, i)
  for (let i = 1; i <= end; i += 1) matching.pair(before.length - i, after.length - i)
  matching.pairUnique(idOf)
  matching.pairEqual()
  matching.pairUnique(stringsOf)
  for (const gap of matching.gaps()) matching.pairSimilar(gap)
  for (const gap of matching.gaps()) matching.pairAssigned(gap)
  return matching.origins
}

/**
 * Whether to match elements by position, as in a tuple such as a point, colour or table row, where values may be equal
 * by chance. True if assigning elements takes no more edits than deleting and inserting them. Arrays of distinct
 * strings are treated as lists of names, never as tuples. Short numeric arrays with duplicates cannot be lists of ids,
 * so they are always tuples.
 */
function isTupleEdit(before: JsonArray, after: JsonArray): boolean {
  if (before.length !== after.length || !before.every(isScalar) || !after.every(isScalar)) return false
  const counts = new Map<JsonValue, number>()
  for (const value of before) counts.set(value, (counts.get(value) ?? 0) + 1)
  if (counts.size === before.length && before.every((value) => typeof value === 'string')) return false
  const isVector = before.length <= VECTOR_LENGTH_MAX && before.every((value) => typeof value === 'number')
  if (isVector && (counts.size < before.length || new Set(after).size < after.length)) return true
  let added = 0
  for (const value of after) {
    const count = counts.get(value) ?? 0
    if (count === 0) added += 1
    else counts.set(value, count - 1)
  }
  return after.filter((value, i) => value !== before[i]).length <= 2 * added
}

/** The old and new indices of the unpaired elements that lie between two paired elements. */
export type Gap = readonly [from: readonly number[], to: readonly number[]]

class Matching {
  readonly origins: (Origin | undefined)[]
  readonly #before: JsonArray
  readonly #after: JsonArray
  readonly #taken = new Set<number>()

  constructor(before: JsonArray, after: JsonArray) {
    this.#before = before
    this.#after = after
    this.origins = after.map(() => undefined)
  }

  get #isDone(): boolean {
    return this.#taken.size === Math.min(this.#before.length, this.#after.length)
  }

  /** Pairs an old and a new element, unless either is already paired or their ids differ. */
  pair(from: number, to: number, replaces = false): void {
    if (this.#taken.has(from) || this.origins[to]) return
    if (haveOtherIds(this.#before[from] as JsonValue, this.#after[to] as JsonValue)) return
    this.#taken.add(from)
    this.origins[to] = { from, replaces }
  }

  /** Pairs elements whose key occurs once in each array. */
  pairUnique(keyOf: (value: JsonValue) => string | undefined): void {
    if (this.#isDone) return
    const before = indicesBy(this.#before, keyOf)
    for (const [key, to] of indicesBy(this.#after, keyOf)) {
      const from = before.get(key)
      if (from?.length === 1 && to.length === 1) this.pair(from[0] as number, to[0] as number)
    }
  }

  /** Pairs equal elements. Among duplicates, picks the next in order to minimise moves. */
  pairEqual(): void {
    if (this.#isDone) return
    const candidates = indicesBy(this.#before, (value, from) =>
      this.#taken.has(from) ? undefined : canonicalText(value),
    )
    let last = -1
    for (const [to, value] of this.#after.entries()) {
      const equal = this.origins[to] ? undefined : candidates.get(canonicalText(value))
      if (equal?.length) {
        const next = firstWhere(equal.length, (i) => (equal[i] as number) > last)
        this.pair(equal.splice(next % equal.length, 1)[0] as number, to)
      }
      last = this.origins[to]?.from ?? last
    }
  }

  gaps(): Gap[] {
    if (this.#isDone) return []
    const gaps: Gap[] = []
    let from = 0
    let to = 0
    for (const toEnd of [...unmoved(this.origins), this.#after.length]) {
      const fromEnd = this.origins[toEnd]?.from ?? this.#before.length
      const old = range(from, fromEnd).filter((i) => !this.#taken.has(i))
      const fresh = range(to, toEnd).filter((i) => !this.origins[i])
      if (old.length > 0 && fresh.length > 0) gaps.push([old, fresh])
      from = fromEnd + 1
      to = toEnd + 1
    }
    return gaps
  }

  /** Pairs elements that are each other's best match. */
  pairSimilar([from, to]: Gap): void {
    const old = from.map((i) => leavesOf(this.#before[i] as JsonValue))
    const fresh = to.map((i) => leavesOf(this.#after[i] as JsonValue))
    const back = mostSimilar(fresh, old)
    for (const [i, j] of mostSimilar(old, fresh).entries()) {
      if (j !== undefined && back[j] === i) this.pair(from[i] as number, to[j] as number)
    }
  }

  /** Pairs the remaining elements by position, as replacements. Points (all numbers) count as edited instead. */
  pairAssigned([from, to]: Gap): void {
    if (from.length !== to.length) return
    for (const [i, index] of from.entries()) {
      const values = [this.#before[index], this.#after[to[i] as number]] as JsonValue[]
      if (values.every((value) => idOf(value) === undefined)) this.pair(index, to[i] as number, !values.every(isPoint))
    }
  }
}

export const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i)

const isPoint = (value: JsonValue): boolean =>
  !isScalar(value) && Object.values(value as object).every((member) => typeof member === 'number')

export function indicesBy<T>(
  values: readonly T[],
  keyOf: (value: T, index: number) => string | undefined,
): Map<string, number[]> {
  const indices = new Map<string, number[]>()
  for (const [index, value] of values.entries()) {
    const key = keyOf(value, index)
    if (key !== undefined) pushTo(indices, key, index)
  }
  return indices
}

/** Serialises the string members of a value and its nested objects. Returns undefined if there are none. */
function stringsOf(value: JsonValue): string | undefined {
  if (isScalar(value)) return undefined
  const strings = definedEntries(value as object).flatMap(([key, member]: [string, JsonValue]) => {
    const text = typeof member === 'string' ? JSON.stringify(member) : isObject(member) && stringsOf(member)
    return text ? [JSON.stringify(key) + text] : []
  })
  return strings.length === 0 ? undefined : `{${strings.sort()}}`
}

/** Collects the scalars in an object or array as `path=value`. Paths omit array indices, which can shift. */
function leavesOf(value: JsonValue, path = '', leaves = new Set<string>()): Set<string> {
  if (isArray(value)) for (const item of value) leavesOf(item, `${path}/`, leaves)
  else if (isObject(value))
    for (const [key, member] of definedEntries(value)) leavesOf(member, `${path}.${key}`, leaves)
  else if (path !== '') leaves.add(`${path}=${JSON.stringify(value)}`)
  return leaves
}

/** Returns the index of each set's best match in `others`, if it is unique and shares at least half the leaves. */
function mostSimilar(sets: readonly Set<string>[], others: readonly Set<string>[]): (number | undefined)[] {
  const distance = Math.max(DISTANCE_MIN, Math.floor(COMPARISONS_MAX / Math.max(sets.length, others.length)))
  return sets.map((set, i) => {
    let best: number | undefined
    let most = 0
    for (const j of range(Math.max(0, i - distance), Math.min(others.length, i + distance + 1))) {
      const other = others[j] as Set<string>
      const [small, large] = set.size < other.size ? [set, other] : [other, set]
      let shared = 0
      for (const leaf of small) if (large.has(leaf)) shared += 1
      if (2 * shared < small.size || shared < most) continue
      best = shared > most ? j : undefined
      most = shared
    }
    return best
  })
}
