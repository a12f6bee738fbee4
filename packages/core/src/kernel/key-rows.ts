/**
 * Maps keys to table rows, using a column of keys and an open-addressing hash table of row numbers. A `Map` needs twice
 * the memory, and growing a large one costs several times as much as adding the keys.
 *
 * An attacker who knows the hash function can choose colliding keys. Probing therefore stops after `STEPS_MAX` buckets,
 * and a key that finds no free bucket goes into an overflow `Map`.
 */
import type { ValueKey } from '../codec/value-key.ts'

/** The row number that means "not found". */
export const NONE = -1
/** The maximum probe length. In practice only deliberately colliding keys reach it. */
const STEPS_MAX = 128

export class KeyRows<K extends ValueKey> {
  /** The key of each row, or undefined if the row has none. */
  readonly keys: (K | undefined)[]
  /** How many rows have a key. */
  size = 0
  /**
   * The hash buckets; 0 means free. The low bits (the width of a bucket index) hold the row number plus 1. The
   * remaining bits come from the key's hash, which avoids most key comparisons. Deleting a key leaves its bucket
   * unchanged, which is safe because lookups compare the row's current key.
   */
  #places: Int32Array = NO_PLACES
  #taken = 0
  /** Overflow map for keys that found no free bucket. */
  #rest: Map<K, number> | undefined
  /** Caches the last key looked up and its hash, because that key is usually added next. */
  #sought: K | undefined
  #hash = 0

  /** @param keys the initial key column. For duplicate keys, only the first row is indexed and counted in `size`. */
  constructor(keys: (K | undefined)[] = []) {
    this.keys = keys
    if (keys.length > 0) this.#rebuild()
  }

  get(key: K): number {
    this.#hash = hashOf(key)
    this.#sought = key
    return this.#find(key, this.#hash, NONE)
  }

  /** Assigns a row to a key, which must not be in the table yet. */
  set(key: K, row: number): void {
    this.keys[row] = key
    this.size += 1
    // Keep the load factor at or below 2/3.
    const { length } = this.#places
    if (3 * this.#taken + 3 > 2 * length || row + 1 >= length) this.#rebuild()
    else this.#find(key, key === this.#sought ? this.#hash : hashOf(key), row)
  }

  /** Moves a key to another row, reusing its bucket. */
  move(from: number, to: number): void {
    const { keys } = this
    const places = this.#places
    const mask = places.length - 1
    const key = keys[from] as K
    keys[from] = undefined
    keys[to] = key
    if (to + 1 > mask) {
      this.#rebuild()
      return
    }
    const hash = key === this.#sought ? this.#hash : hashOf(key)
    const rest = hash & ~mask
    for (let at = hash & mask, last = at + STEPS_MAX; at < last; at += 1) {
      if (places[at & mask] !== (rest | (from + 1))) continue
      places[at & mask] = rest | (to + 1)
      return
    }
    this.#rest?.set(key, to)
  }

  /** Removes the key of a row. */
  delete(row: number): void {
    this.#rest?.delete(this.keys[row] as K)
    this.keys[row] = undefined
    this.size -= 1
  }

  /** Returns the row of a key. If the key is missing, inserts it with `row`, unless `row` is `NONE`. */
  #find(key: K, hash: number, row: number): number {
    const places = this.#places
    const mask = places.length - 1
    const rest = hash & ~mask
    for (let at = hash & mask, last = at + STEPS_MAX; at < last; at += 1) {
      const place = places[at & mask] as number
      if (place === 0) {
        if (row !== NONE) {
          places[at & mask] = rest | (row + 1)
          this.#taken += 1
        }
        return row
      }
      if ((place & ~mask) !== rest) continue
      const other = (place & mask) - 1
      if (this.keys[other] === key) return other
    }
    const known = this.#rest?.get(key) ?? NONE
    if (known !== NONE || row === NONE) return known
    this.#rest ??= new Map()
    this.#rest.set(key, row)
    return row
  }

  /** Resizes and rehashes the table, which frees the buckets of deleted keys. */
  #rebuild(): void {
    const { keys } = this
    // Allocate between 1.6 and 3.2 buckets per row.
    this.#places = new Int32Array(2 ** (32 - Math.clz32(1.6 * keys.length + 4)))
    this.#taken = 0
    this.#rest = undefined
    this.size = 0
    for (let row = 0; row < keys.length; row += 1) {
      const key = keys[row]
      if (key !== undefined && this.#find(key, hashOf(key), row) === row) this.size += 1
    }
  }
}

const NO_PLACES: Int32Array = new Int32Array(1)

/** Hashes a key. Long strings are sampled, always including the last character. */
function hashOf(key: ValueKey): number {
  let hash = 0
  if (typeof key !== 'string') hash = scatter(Number(key) ^ (Number(key) * 2 ** 20))
  else {
    const step = 1 + (key.length >> 5)
    for (let i = key.length - 1; i >= 0; i -= step) hash = scatter(hash ^ key.charCodeAt(i))
  }
  return hash ^ (hash >>> 15)
}

/** Multiplies by the golden ratio, so that similar numbers end up far apart. */
function scatter(value: number): number {
  return Math.imul(value, 0x9e37_79b1)
}
