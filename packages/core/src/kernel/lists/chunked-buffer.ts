/**
 * A sequence of any length, stored as a list of gap buffers (chunks). An edit moves items in one chunk only, so it
 * costs about the same in a million items as in a few thousand. The last used chunk is cached, because the next edit is
 * usually nearby.
 *
 * Cost: O(chunk size) per edit, plus O(chunks) to seek from the last used chunk. Short content uses a single chunk.
 */
import { type Block, GapBuffer } from './gap-buffer.ts'

/** Writes `count` of the inserted items, starting with item `from`, into `block` at `offset`. */
export type Put<B> = (block: B, offset: number, from: number, count: number) => void

export class ChunkedBuffer<V, B extends Block<V>> {
  readonly #allocate: (length: number) => B
  readonly #chunkMax: number
  #chunks: GapBuffer<V, B>[]
  #length = 0
  /** The chunk that was used last, and the number of items before it. */
  #at = 0
  #start = 0

  /** @param chunkMax the maximum number of items per chunk. */
  constructor(chunkMax: number, allocate: (length: number) => B) {
    this.#allocate = allocate
    this.#chunkMax = chunkMax
    this.#chunks = [new GapBuffer<V, B>(allocate)]
  }

  get length(): number {
    return this.#length
  }

  insert(index: number, count: number, put: Put<B>): void {
    const chunk = this.#seek(index)
    this.#length += count
    if (chunk.length + count > this.#chunkMax) {
      this.#insertLarge(index, count, put)
      return
    }
    const offset = chunk.insert(index - this.#start, count)
    put(chunk.block, offset, 0, count)
  }

  /** Fast path of `insert` for a single item, such as a typed character. */
  insertOne(index: number, item: V): void {
    const chunk = this.#seek(index)
    if (chunk.length === this.#chunkMax) this.#insertOneMore(index, item)
    else {
      this.#length += 1
      const offset = chunk.insert(index - this.#start, 1)
      chunk.block[offset] = item
    }
  }

  #insertOneMore(index: number, item: V): void {
    this.insert(index, 1, (block, offset) => {
      block[offset] = item
    })
  }

  /** Inserts more items than fit in the current chunk. */
  #insertLarge(index: number, count: number, put: Put<B>): void {
    this.#makeRoom(index, count)
    for (let from = 0; ;) {
      const chunk = this.#chunks[this.#at] as GapBuffer<V, B>
      const size = Math.min(count - from, this.#chunkMax - chunk.length)
      const offset = chunk.insert(index + from - this.#start, size)
      put(chunk.block, offset, from, size)
      from += size
      if (from === count) return
      this.#start += chunk.length
      this.#at += 1
    }
  }

  /** Deletes items. Calls `release` with each freed range, so that the caller can clear its references. */
  delete(index: number, count: number, release?: (block: B, from: number, to: number) => void): void {
    for (let left = count; left > 0;) {
      const chunk = this.#seek(index)
      const offset = index - this.#start
      const size = Math.min(left, chunk.length - offset)
      chunk.delete(offset, size, release)
      left -= size
      this.#length -= size
      if (chunk.length === 0 && this.#chunks.length > 1) this.#drop()
    }
  }

  get(index: number): V {
    return this.#seek(index).get(index - this.#start)
  }

  /** Visits the contiguous block ranges that hold the items `from..to`. */
  stretches(from: number, to: number, visit: (block: B, start: number, end: number) => void): void {
    for (let index = from; index < to;) {
      const chunk = this.#seek(index)
      const end = Math.min(to, this.#start + chunk.length)
      chunk.stretches(index - this.#start, end - this.#start, visit)
      index = end
    }
  }

  clear(): void {
    this.#chunks = [new GapBuffer<V, B>(this.#allocate)]
    this.#length = 0
    this.#at = 0
    this.#start = 0
  }

  /** Moves to the chunk that contains `index` and returns it. The end index belongs to the last chunk. */
  #seek(index: number): GapBuffer<V, B> {
    const chunks = this.#chunks
    let chunk = chunks[this.#at] as GapBuffer<V, B>
    while (index < this.#start) {
      this.#at -= 1
      chunk = chunks[this.#at] as GapBuffer<V, B>
      this.#start -= chunk.length
    }
    while (index >= this.#start + chunk.length && this.#at + 1 < chunks.length) {
      this.#start += chunk.length
      this.#at += 1
      chunk = chunks[this.#at] as GapBuffer<V, B>
    }
    return chunk
  }

  /** Splits the current chunk, adds chunks for `count` items, and moves to the chunk for the first new item. */
  #makeRoom(index: number, count: number): void {
    const chunk = this.#chunks[this.#at] as GapBuffer<V, B>
    const offset = index - this.#start
    const half = chunk.length >>> 1
    if (count <= half && offset < chunk.length) {
      this.#chunks.splice(this.#at + 1, 0, chunk.split(half, this.#allocate))
      if (offset > half) {
        this.#start += half
        this.#at += 1
      }
      return
    }
    const made: GapBuffer<V, B>[] = []
    const rest = count - (this.#chunkMax - offset)
    for (let left = rest; left > 0; left -= this.#chunkMax) made.push(new GapBuffer<V, B>(this.#allocate))
    if (offset < chunk.length) made.push(chunk.split(offset, this.#allocate))
    this.#chunks.splice(this.#at + 1, 0, ...made)
  }

  /** Removes the current chunk, which must be empty. */
  #drop(): void {
    this.#chunks.splice(this.#at, 1)
    if (this.#at < this.#chunks.length) return
    this.#at -= 1
    this.#start -= (this.#chunks[this.#at] as GapBuffer<V, B>).length
  }
}
