/**
 * Finds the span that contains an id. Spans are stored in chunks, sorted by the actor and counter of their first id.
 *
 * Chunks store only handles and read keys from the rows. So a span can exchange ids with a deleted neighbour without an
 * index update, since the order stays the same. Two levels are enough: with 10 million spans the upper level has
 * 100,000 entries, and only one insertion in 64 shifts them. Unlike in a flat sorted array, splitting the oldest span
 * costs the same as splitting the newest.
 */
import { FAST_PATHS } from '../fast-paths.ts'
import { assert } from './assert.ts'
import { ROOT, type Spans } from './spans.ts'

const CHUNK = 128
const FEW = 4
const COUNTERS = 2 ** 32

export class IdIndex {
  readonly #spans: Spans
  /** Chunks are never empty. The first starts with the root span. */
  readonly #chunks: number[][] = [[ROOT]]
  /** The position of the last search result. Always points to an existing span. */
  #chunk = 0
  #slot = 0

  /** Creates an index that contains only the root span. */
  constructor(spans: Spans) {
    this.#spans = spans
  }

  /** Bulk-loads spans, which must be sorted by id. The index must contain only the root span. */
  load(rows: Int32Array): void {
    for (let i = 0; i < rows.length; i += CHUNK) this.#chunks.push([...rows.subarray(i, i + CHUNK)])
  }

  /** Returns the last span that starts at or before an id. No other span can contain that id. */
  floor(actor: number, counter: number): number {
    const key = actor * COUNTERS + counter
    // Try the last result first: most edits look up the same span repeatedly, or add a span right after it.
    const last = this.#chunks[this.#chunk]![this.#slot]!
    if (FAST_PATHS && this.#key(last) <= key && key < this.#followingKey()) return last
    return this.#search(key)
  }

  #search(key: number): number {
    const chunks = this.#chunks
    let high = chunks.length - 1
    // New ids usually sort last, so try the end first at both levels.
    let low = this.#key(chunks[high]![0]!) <= key ? high : 0
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (this.#key(chunks[middle]![0]!) <= key) low = middle
      else high = middle - 1
    }
    this.#chunk = low
    const chunk = chunks[low]!
    high = chunk.length - 1
    low = this.#key(chunk[high]!) <= key ? high : 0
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (this.#key(chunk[middle]!) <= key) low = middle
      else high = middle - 1
    }
    this.#slot = low
    return chunk[low]!
  }

  /** Returns the span that contains an id, or else the next span in id order, or else the root. */
  ceil(actor: number, counter: number): number {
    const row = this.floor(actor, counter)
    return this.#spans.holds(row, actor, counter) ? row : this.next()
  }

  /** Advances from the last result to the next span and returns it. Returns the root at the end. */
  next(): number {
    this.#slot += 1
    if (this.#slot === this.#chunks[this.#chunk]!.length) {
      if (this.#chunk + 1 === this.#chunks.length) {
        this.#slot -= 1
        return ROOT
      }
      this.#chunk += 1
      this.#slot = 0
    }
    return this.#chunks[this.#chunk]![this.#slot]!
  }

  /** Adds a span. Throws if another span already contains any of its ids. */
  add(row: number): void {
    const spans = this.#spans
    const before = this.floor(spans.actor(row), spans.counter(row))
    const key = this.#key(row)
    assert(this.#key(before) + spans.count(before) <= key, 'duplicate id')
    assert(key + spans.count(row) <= this.#followingKey(), 'duplicate id')
    const chunk = this.#chunks[this.#chunk]!
    // Copy small chunks. Growing an array in place reserves 16 more entries, which short sequences do not need.
    if (chunk.length < FEW) {
      this.#chunks[this.#chunk] = [...chunk.slice(0, this.#slot + 1), row, ...chunk.slice(this.#slot + 1)]
      return
    }
    chunk.splice(this.#slot + 1, 0, row)
    if (chunk.length <= CHUNK) return
    // As in OrderTree, an append keeps the old chunk full instead of splitting it in half.
    const kept = this.#slot + 1 === CHUNK ? CHUNK : CHUNK / 2
    this.#chunks.splice(this.#chunk + 1, 0, chunk.splice(kept))
    this.#slot = 0
  }

  remove(row: number): void {
    assert(this.floor(this.#spans.actor(row), this.#spans.counter(row)) === row, 'unknown id')
    const chunk = this.#chunks[this.#chunk]!
    chunk.splice(this.#slot, 1)
    if (chunk.length === 0) this.#chunks.splice(this.#chunk--, 1)
    this.#slot = Math.max(0, this.#slot - 1)
  }

  #key(row: number): number {
    return this.#spans.actor(row) * COUNTERS + this.#spans.counter(row)
  }

  /** Returns the key of the span that follows the last search result. */
  #followingKey(): number {
    const row = this.#chunks[this.#chunk]![this.#slot + 1] ?? this.#chunks[this.#chunk + 1]?.[0]
    return row === undefined ? Infinity : this.#key(row)
  }
}
