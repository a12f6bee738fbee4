/** An index sorted by key, then by id. It is split into small blocks, so an insertion shifts few entries. */
import { firstWhere } from '@joinery/core/internal'
import type { Bitset } from './bitset.ts'
import { compareKeys, type IndexKey, isBefore, isBeyond, type KeyRange } from './index-key.ts'

/** Compares two entries with equal keys, given their entry numbers. */
type CompareEntries = (a: number, b: number) => number

interface Block {
  readonly keys: IndexKey[]
  readonly entries: number[]
}

const BLOCK_LENGTH_MAX = 512
/** Maximum number of interned string keys. */
const SHARED_TEXTS_MAX = 65_536

/** The position after which a walk starts. */
export interface IndexPlace {
  readonly key: IndexKey
  /** Breaks a tie between equal keys. Returns a negative number if this position comes before `entry`. */
  readonly compare: (entry: number) => number
}

/** An entry with one of its keys. */
export type IndexPair = readonly [entry: number, key: IndexKey]

/** Returns whether a walk should yield an entry. */
type Accepts = (entry: number, key: IndexKey) => boolean

export class OrderedIndex {
  readonly #compare: CompareEntries
  readonly #texts = new Map<string, string>()
  #blocks: Block[] = []

  constructor(compare: CompareEntries) {
    this.#compare = compare
  }

  /** Replaces all entries. `groups` maps each key to its entries, already sorted. */
  build(groups: ReadonlyMap<IndexKey, readonly number[]>): void {
    this.#blocks = []
    const length = BLOCK_LENGTH_MAX / 2
    let block: Block = { keys: [], entries: [] }
    for (const key of sortedKeys(groups.keys())) {
      for (const entry of groups.get(key) as readonly number[]) {
        if (block.keys.length === 0 || block.keys.length >= length) {
          block = { keys: [], entries: [] }
          this.#blocks.push(block)
        }
        block.keys.push(key)
        block.entries.push(entry)
      }
    }
  }

  insert(key: IndexKey, entry: number): void {
    if (this.#blocks.length === 0) this.#blocks.push({ keys: [], entries: [] })
    const [at, within] = this.#find((otherKey, other) => this.#order(otherKey, other, key, entry) < 0)
    const block = this.#blocks[at] as Block
    block.keys.splice(within, 0, this.#shared(key))
    block.entries.splice(within, 0, entry)
    if (block.keys.length > BLOCK_LENGTH_MAX) this.#split(at, block)
  }

  /** Removes an entry. Its id must not have changed since it was inserted. */
  delete(key: IndexKey, entry: number): void {
    const [at, within] = this.#find((otherKey, other) => this.#order(otherKey, other, key, entry) < 0)
    const block = this.#blocks[at]
    if (
      block === undefined ||
      block.entries[within] !== entry ||
      compareKeys(block.keys[within] as IndexKey, key) !== 0
    )
      return
    block.keys.splice(within, 1)
    block.entries.splice(within, 1)
    if (block.keys.length === 0) this.#blocks.splice(at, 1)
  }

  /** Adds every entry that has a key in the range to `into`. */
  collect({ min, max }: KeyRange, into: Bitset): void {
    const [from, within] = min === undefined ? [0, 0] : this.#find((key) => isBefore(key, min))
    for (let at = from; at < this.#blocks.length; at += 1) {
      const { keys, entries } = this.#blocks[at] as Block
      const first = at === from ? within : 0
      const isWhole = max === undefined || !isBeyond(keys[keys.length - 1] as IndexKey, max)
      if (isWhole && first === 0) into.addAll(entries)
      else {
        for (let i = first; i < keys.length; i += 1) {
          if (!isWhole && isBeyond(keys[i] as IndexKey, max)) return
          into.add(entries[i] as number)
        }
      }
      if (!isWhole) return
    }
  }

  /** Visits accepted entries in order, from the start or after a position. The index must not change meanwhile. */
  *walk(accepts: Accepts, after?: IndexPlace): Generator<IndexPair> {
    const [from, within] = after === undefined ? [0, 0] : this.#find((key, entry) => orderOf(after, key, entry) <= 0)
    for (let at = from; at < this.#blocks.length; at += 1) {
      const { keys, entries } = this.#blocks[at] as Block
      for (let i = at === from ? within : 0; i < keys.length; i += 1) {
        const [entry, key] = [entries[i] as number, keys[i] as IndexKey]
        if (accepts(entry, key)) yield [entry, key]
      }
    }
  }

  /** Like `walk`, but in reverse order. */
  *walkBack(accepts: Accepts, before?: IndexPlace): Generator<IndexPair> {
    const end: [number, number] = [this.#blocks.length - 1, Number.POSITIVE_INFINITY]
    const [from, within] = before === undefined ? end : this.#find((key, entry) => orderOf(before, key, entry) < 0)
    for (let at = from; at >= 0; at -= 1) {
      const block = this.#blocks[at]
      if (block === undefined) continue
      for (let i = Math.min(at === from ? within : Number.POSITIVE_INFINITY, block.keys.length) - 1; i >= 0; i -= 1) {
        const [entry, key] = [block.entries[i] as number, block.keys[i] as IndexKey]
        if (accepts(entry, key)) yield [entry, key]
      }
    }
  }

  /** Returns the block and offset of the first pair for which `isLess` is false. */
  #find(isLess: (key: IndexKey, entry: number) => boolean): [number, number] {
    // Find the last block whose first pair satisfies `isLess`. The target is in that block or starts the next one.
    const low = firstWhere(this.#blocks.length, (i) => {
      const { keys, entries } = this.#blocks[i] as Block
      return !isLess(keys[0] as IndexKey, entries[0] as number)
    })
    const at = Math.max(0, low - 1)
    const block = this.#blocks[at]
    if (block === undefined) return [0, 0]
    const from = firstWhere(block.keys.length, (i) => !isLess(block.keys[i] as IndexKey, block.entries[i] as number))
    return from === block.keys.length && at + 1 < this.#blocks.length ? [at + 1, 0] : [at, from]
  }

  #order(keyA: IndexKey, a: number, keyB: IndexKey, b: number): number {
    return compareKeys(keyA, keyB) || this.#compare(a, b)
  }

  #split(at: number, { keys, entries }: Block): void {
    const half = keys.length >>> 1
    this.#blocks.splice(at + 1, 0, { keys: keys.splice(half), entries: entries.splice(half) })
  }

  #shared(key: IndexKey): IndexKey {
    if (typeof key === 'number') return key
    const known = this.#texts.get(key)
    if (known !== undefined) return known
    if (this.#texts.size < SHARED_TEXTS_MAX) this.#texts.set(key, key)
    return key
  }
}

/** Sorts keys in `compareKeys` order, using native sorts, which are much faster than a comparator. */
function sortedKeys(keys: Iterable<IndexKey>): IndexKey[] {
  const numbers: number[] = []
  const texts: string[] = []
  for (const key of keys) {
    if (typeof key === 'number') numbers.push(key)
    else texts.push(key)
  }
  return [...Float64Array.from(numbers).sort(), ...texts.sort()]
}

/** Returns a negative number if the given key and entry sort before `place`. */
function orderOf(place: IndexPlace, key: IndexKey, entry: number): number {
  return compareKeys(key, place.key) || -place.compare(entry)
}
