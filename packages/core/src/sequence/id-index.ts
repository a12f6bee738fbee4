/**
 * From an id to the span that holds it: the spans sorted by (actor, counter of the first id), in chunks.
 *
 * A chunk only has handles and compares the rows, so a span may change its first id (when it exchanges ids with a deleted neighbour) without an
 * update of the index, as the order of spans stays the same. Two levels are enough: with 10 million spans the upper one has 100,000 entries, and
 * only one insertion in 64 moves part of them. So a cut in the oldest text costs the same as one in the newest, unlike in a flat sorted
 * array.
 */
import { FAST_PATHS } from '../fast-paths.ts'
import { assert } from './assert.ts'
import { ROOT, type Spans } from './spans.ts'

const CHUNK = 128
const FEW = 4
const COUNTERS = 2 ** 32

export class IdIndex {
  readonly #spans: Spans
  /** None is empty; the first begins with the root. */
  readonly #chunks: number[][] = [[ROOT]]
  /** Where the last search ended. It is always the place of a span. */
  #chunk = 0
  #slot = 0

  /** An index that holds the root span. */
  constructor(spans: Spans) {
    this.#spans = spans
  }

  /** Adds all spans at once, ascending, to an index that only has the root span. */
  load(rows: Int32Array): void {
    for (let i = 0; i < rows.length; i += CHUNK) this.#chunks.push([...rows.subarray(i, i + CHUNK)])
  }

  /** The span with the largest first id that is not above the given one: the one that holds it, if any does. */
  floor(actor: number, counter: number): number {
    const key = actor * COUNTERS + counter
    // Most edits look up one span several times, or add a span behind it.
    const last = this.#chunks[this.#chunk]![this.#slot]!
    if (FAST_PATHS && this.#key(last) <= key && key < this.#followingKey()) return last
    return this.#search(key)
  }

  #search(key: number): number {
    const chunks = this.#chunks
    let low = 0
    let high = chunks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (this.#key(chunks[middle]![0]!) <= key) low = middle
      else high = middle - 1
    }
    this.#chunk = low
    const chunk = chunks[low]!
    low = 0
    high = chunk.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (this.#key(chunk[middle]!) <= key) low = middle
      else high = middle - 1
    }
    this.#slot = low
    return chunk[low]!
  }

  /** The span that holds the id, else the one with the smallest first id above it, else the root. */
  ceil(actor: number, counter: number): number {
    const row = this.floor(actor, counter)
    return this.#spans.holds(row, actor, counter) ? row : this.next()
  }

  /** The span after the one of the last search or step; the root after the last span. */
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

  /** Adds a span whose ids no other span holds. */
  add(row: number): void {
    const spans = this.#spans
    const before = this.floor(spans.actor(row), spans.counter(row))
    const key = this.#key(row)
    assert(this.#key(before) + spans.count(before) <= key, 'id inserted twice')
    assert(key + spans.count(row) <= this.#followingKey(), 'id inserted twice')
    const chunk = this.#chunks[this.#chunk]!
    // Growing arrays get room for 16 more, which short lists and texts do not need.
    if (chunk.length < FEW) {
      this.#chunks[this.#chunk] = [...chunk.slice(0, this.#slot + 1), row, ...chunk.slice(this.#slot + 1)]
      return
    }
    chunk.splice(this.#slot + 1, 0, row)
    if (chunk.length <= CHUNK) return
    // As in OrderTree: growth at the end leaves full chunks behind.
    const kept = this.#slot + 1 === CHUNK ? CHUNK : CHUNK / 2
    this.#chunks.splice(this.#chunk + 1, 0, chunk.splice(kept))
    this.#slot = 0
  }

  /** Removes a span. */
  remove(row: number): void {
    assert(this.floor(this.#spans.actor(row), this.#spans.counter(row)) === row, 'removed span is not indexed')
    const chunk = this.#chunks[this.#chunk]!
    chunk.splice(this.#slot, 1)
    if (chunk.length === 0) this.#chunks.splice(this.#chunk--, 1)
    this.#slot = Math.max(0, this.#slot - 1)
  }

  #key(row: number): number {
    return this.#spans.actor(row) * COUNTERS + this.#spans.counter(row)
  }

  /** The key of the span after the one of the last search. */
  #followingKey(): number {
    const row = this.#chunks[this.#chunk]![this.#slot + 1] ?? this.#chunks[this.#chunk + 1]?.[0]
    return row === undefined ? Number.POSITIVE_INFINITY : this.#key(row)
  }
}
