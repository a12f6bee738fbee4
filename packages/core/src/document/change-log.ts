/**
 * A document's changes in the order they were applied, which is a causal order. Changes are stored in shared buffers
 * (slabs) and returned as views, because the overhead of a separate buffer exceeds the size of most changes.
 */

import { Slab } from '../codec/slab.ts'
import { firstWhere } from '../lists.ts'
import { grown } from '../sequence/spans.ts'
import {
  ACTOR,
  CELL_BYTES,
  END,
  ENTRIES_MIN,
  ENTRIES_NEXT,
  ENTRY,
  LAST,
  SLAB,
  SLAB_BYTES_MAX,
  SLAB_BYTES_MIN,
  START,
} from './change-log-layout.ts'

export class ChangeLog {
  /** The next change is written here, between `begin` and `adopt`. */
  readonly slab: Slab = new Slab(SLAB_BYTES_MIN)
  #slabs: Uint8Array[] = []
  #count = 0
  #byteLength = 0
  /** All entries in one flat array, with one row per change. */
  #entries = new Int32Array(ENTRIES_MIN * ENTRY)
  /** The indices of each actor's changes. Covers the first `#indexed` entries. */
  #byActor: number[][] = []
  #indexed = 0

  get count(): number {
    return this.#count
  }

  /** The memory used by the log, including its entries, which are significant when changes are small. */
  get memoryBytes(): number {
    return this.#byteLength + this.#count * ENTRY * CELL_BYTES
  }

  /** Makes room for the next change, and returns where it begins in the slab. */
  begin(): number {
    return this.slab.begin(SLAB_BYTES_MAX)
  }

  /**
   * Copies bytes to the end of the slab and returns their offset. They are overwritten later unless `adopt` adds them
   * to the log.
   */
  stage(bytes: Uint8Array): number {
    const at = this.begin()
    const { writer } = this.slab
    writer.reserve(bytes.length)
    writer.bytes.set(bytes, at)
    return at
  }

  /** Appends the change at `from..to` without copying. It must be in the current slab or in an immutable buffer. */
  adopt(slab: Uint8Array, from: number, to: number, actor: number, last: number): void {
    const { writer } = this.slab
    if (slab === writer.bytes) writer.length = to
    const at = this.#count * ENTRY
    if (at === this.#entries.length) this.#entries = grown(this.#entries, Math.max(ENTRIES_NEXT * ENTRY, 2 * at))
    this.#count += 1
    if (at === 0 || this.#slabs[this.#slabs.length - 1] !== slab) this.#slabs.push(slab)
    const entries = this.#entries
    entries[at + SLAB] = this.#slabs.length - 1
    entries[at + START] = from
    entries[at + END] = to
    entries[at + ACTOR] = actor
    entries[at + LAST] = last
    this.#byteLength += to - from
  }

  /** Returns the bytes of a change, as a view of a buffer shared with other changes. */
  bytes(index: number): Uint8Array {
    return bytesAt(this.#entries, this.#slabs, index)
  }

  /** Returns a function that lists the changes from `index` to the current end, even after the log has dropped them. */
  since(index: number): () => Uint8Array[] {
    const entries = this.#entries.slice(index * ENTRY, this.#count * ENTRY)
    const firstSlab = entries[SLAB]
    const slabs = this.#slabs.slice(firstSlab)
    return () => Array.from({ length: entries.length / ENTRY }, (_, i) => bytesAt(entries, slabs, i, firstSlab))
  }

  #actor(index: number): number {
    return this.#entries[index * ENTRY + ACTOR] as number
  }

  /** The last counter of a change. */
  #last(index: number): number {
    return (this.#entries[index * ENTRY + LAST] as number) >>> 0
  }

  /** Returns the actor's change that ends at counter `last`, or undefined if it is not in the log. O(log n). */
  find(actor: number, last: number): Uint8Array | undefined {
    for (; this.#indexed < this.#count; this.#indexed += 1) {
      const by = this.#actor(this.#indexed)
      this.#byActor[by] ??= []
      this.#byActor[by].push(this.#indexed)
    }
    const own = this.#byActor[actor] ?? []
    const index = own[firstWhere(own.length, (i) => this.#last(own[i] as number) >= last)]
    return index === undefined || this.#last(index) !== last ? undefined : this.bytes(index)
  }

  /** Returns, in causal order, the changes whose last dot satisfies the predicate `lacks`. */
  select(lacks: (actor: number, last: number) => boolean): Uint8Array[] {
    const selected: Uint8Array[] = []
    for (let i = 0; i < this.#count; i += 1) {
      if (lacks(this.#actor(i), this.#last(i))) selected.push(this.bytes(i))
    }
    return selected
  }

  /** Keeps only the first `count` changes. */
  truncate(count: number): void {
    const entries = this.#entries
    this.#byteLength = 0
    for (let at = 0; at < count * ENTRY; at += ENTRY)
      this.#byteLength += (entries[at + END] as number) - (entries[at + START] as number)
    this.#count = count
    this.slab.renew(SLAB_BYTES_MIN)
    // Release the slabs of dropped changes, so that repeated invalid bundles cannot exhaust memory.
    this.#slabs.length = count === 0 ? 0 : (entries[(count - 1) * ENTRY + SLAB] as number) + 1
    this.#byActor = []
    this.#indexed = 0
  }
}

function bytesAt(entries: Int32Array, slabs: readonly Uint8Array[], index: number, firstSlab = 0): Uint8Array {
  const at = index * ENTRY
  const slab = slabs[(entries[at + SLAB] as number) - firstSlab] as Uint8Array
  return slab.subarray(entries[at + START], entries[at + END])
}
