/** The entries of all parts, sorted by id or by a field. Holds numbers, and reads most keys from the parts. */
import { firstWhere } from '@joinery/core/internal'
import { Bitset } from '../bitset.ts'
import { type IndexKey, isBefore, isBeyond, type KeyRange } from '../index-key.ts'
import type { Span } from '../packed/span.ts'
import { STEP, type Steps } from './merge-runs.ts'

/** The number of bitmaps for a field that all entries have. Each costs one bit per entry. */
const BLOCKS = 32
/** One key in this many is kept, because reading a key from its part takes several cache misses. */
const STRIDE = 32

export class KeyIndex {
  readonly entries: Uint32Array
  readonly #keyOf: (n: number) => IndexKey
  readonly #blockLength: number
  /** Bitmap `i` has the entries of blocks 0 to `i`, so any run of blocks is the difference between two bitmaps. */
  readonly #through: Bitset[] = []
  /** The last key of each `STRIDE` entries, and of the remainder. */
  readonly #fences: IndexKey[] = []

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
    for (let from = 0; from < entries.length; from += STRIDE) {
      if (index.#fences.push(index.#keyAt(from + STRIDE - 1)) % STEP === 0) yield
    }
    return index
  }

  /** Returns the entries with a key in the range, in order. */
  within(range: KeyRange): Uint32Array {
    const { from, to } = this.#spanOf(range)
    return this.entries.subarray(from, to)
  }

  #spanOf({ min, max }: KeyRange): Span {
    const from = min === undefined ? 0 : this.#firstWhere((key) => !isBefore(key, min))
    const to = max === undefined ? this.entries.length : this.#firstWhere((key) => isBeyond(key, max))
    return { from, to: Math.max(from, to) }
  }

  #firstWhere(holds: (key: IndexKey) => boolean): number {
    const fences = this.#fences
    if (fences.length === 0 || !holds(fences.at(-1) as IndexKey)) return this.entries.length
    const from = STRIDE * firstWhere(fences.length, (i) => holds(fences[i] as IndexKey))
    return from + firstWhere(STRIDE - 1, (i) => holds(this.#keyAt(from + i)))
  }

  /** Returns the last key for positions past the end. */
  #keyAt(i: number): IndexKey {
    return this.#keyOf(this.entries[Math.min(i, this.entries.length - 1)] as number)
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
