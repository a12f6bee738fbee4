/** The entries of all parts, sorted by id or by a field. Holds only numbers, and reads the keys from the parts. */
import { Bitset } from '../bitset.ts'
import type { IndexKey, KeyRange } from '../index-key.ts'
import { type Span, spanOf } from '../packed/span.ts'
import type { Steps } from './merge-runs.ts'

/** The number of bitmaps for a field that all entries have. Each costs one bit per entry. */
const BLOCKS = 32

export class KeyIndex {
  readonly entries: Uint32Array
  readonly #keyOf: (n: number) => IndexKey
  readonly #blockLength: number
  /** Bitmap `i` has the entries of blocks 0 to `i`, so any run of blocks is the difference between two bitmaps. */
  readonly #through: Bitset[] = []

  private constructor(entries: Uint32Array, limit: number, keyOf: (n: number) => IndexKey) {
    this.entries = entries
    this.#keyOf = keyOf
    this.#blockLength = Math.ceil(limit / BLOCKS)
  }

  /** Indexes sorted entries whose numbers are below `limit`. */
  static *build(entries: Uint32Array, limit: number, keyOf: (n: number) => IndexKey): Steps<KeyIndex> {
    const index = new KeyIndex(entries, limit, keyOf)
    const length = index.#blockLength
    for (let to = length; to <= entries.length; to += length) {
      const bits = index.#through.at(-1)?.copy() ?? new Bitset(limit)
      bits.addAll(entries, to - length, to)
      index.#through.push(bits)
      yield
    }
    return index
  }

  /** Returns the entries with a key in the range, in order. */
  within(range: KeyRange): Uint32Array {
    const { from, to } = this.#spanOf(range)
    return this.entries.subarray(from, to)
  }

  #spanOf(range: KeyRange): Span {
    return spanOf(range, this.entries.length, (i) => this.#keyOf(this.entries[i] as number))
  }

  collect(range: KeyRange, into: Bitset): void {
    const { entries } = this
    const { from, to } = this.#spanOf(range)
    const first = Math.ceil(from / this.#blockLength)
    const end = Math.floor(to / this.#blockLength)
    if (first >= end) {
      into.addAll(entries, from, to)
      return
    }
    const upper = this.#through[end - 1] as Bitset
    if (first === 0) into.unite(upper)
    else into.addDifference(upper, this.#through[first - 1] as Bitset)
    into.addAll(entries, from, first * this.#blockLength)
    into.addAll(entries, end * this.#blockLength, to)
  }
}
