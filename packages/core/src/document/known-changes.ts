/**
 * A compact encoding of changes for channels that lose, duplicate and reorder messages, such as those between nodes. A
 * change refers to its predecessor by checksum, so any node that recently saw the predecessor can decode it.
 *
 *     flags  [last]  [table]  [length]  time  [deps]  payload
 */

import { readUint32, writeUint32 } from '../codec/numbers.ts'
import type { Reader } from '../codec/reader.ts'
import type { Writer } from '../codec/writer.ts'
import { isSameBeginning } from './beginnings.ts'
import { BEGINNING_BYTES_MAX } from './change-layout.ts'
import { RecentChange } from './following-change.ts'
import { KNOWN_MAX, NEXT, TABLE, TABLE_REACH_MAX } from './known-changes-layout.ts'
import { DEPS, LENGTH } from './short-bundle-layout.ts'

/** A cached change. `place` is a caller-defined value that identifies where the change belongs. */
export interface KnownChange<Place> {
  /** The parts of the change that are needed to encode or decode its successor. */
  readonly change: RecentChange
  /** The value that the caller supplied with the change. */
  place: Place
}

/**
 * A cache of recent changes, for compressing changes on channels that lose or reorder messages. A change refers to its
 * predecessor by checksum, so any node that recently saw the predecessor can decode it.
 */
export class KnownChanges<Place> {
  /** A ring buffer that reuses its oldest entry first. */
  readonly #all: RecentChange[] = []
  /** Cached changes by checksum. Keys are signed 32-bit integers, which engines handle faster. */
  readonly #byCheck = new Map<number, KnownChange<Place>>()
  #oldest = 0
  /** The entry to fill next. It is not in the cache yet, so invalid input leaves the cache unchanged. */
  #spare = new RecentChange()

  /** Caches a change. Returns undefined if its header prefix is too long to cache. Throws `CORE_DECODE_*`. */
  learn(bytes: Uint8Array, place: Place): KnownChange<Place> | undefined {
    this.#spare.read(bytes)
    return this.#spare.beginning.bytes.length > BEGINNING_BYTES_MAX ? undefined : this.#keepSpare(place)
  }

  #keepSpare(place: Place): KnownChange<Place> {
    const change = this.#spare
    const same = this.#byCheck.get(change.check | 0)
    if (same) return same
    const oldest = this.#all[this.#oldest]
    if (oldest) this.#byCheck.delete(oldest.check | 0)
    this.#spare = oldest ?? new RecentChange()
    this.#all[this.#oldest] = change
    this.#oldest = (this.#oldest + 1) % KNOWN_MAX
    const known = { change, place }
    this.#byCheck.set(change.check | 0, known)
    return known
  }

  /**
   * Encodes a change just passed to `learn`. Returns false and writes nothing if its predecessor is not cached.
   * @param before the previous change in the message.
   */
  write(writer: Writer, bytes: Uint8Array, { change }: KnownChange<Place>, before?: KnownChange<Place>): boolean {
    const last = this.#byCheck.get(change.previous | 0)
    const table = last && this.#tableOf(change, last)
    if (!last || !table || !change.follows(last.change)) return false
    const flags = change.fields | (table === last ? 0 : TABLE) | (last === before ? NEXT : 0)
    writer.byte(flags)
    if (last !== before) writeUint32(writer, last.change.check)
    if (table !== last) writeUint32(writer, table.change.check)
    change.shorten(writer, bytes, last.change)
    return true
  }

  /** Returns the author's most recent earlier change with the same header prefix. */
  #tableOf({ beginning }: RecentChange, last: KnownChange<Place>): KnownChange<Place> | undefined {
    let known: KnownChange<Place> | undefined = last
    for (let left = TABLE_REACH_MAX; known && left > 0; left -= 1) {
      if (isSameBeginning(known.change.beginning, beginning)) return known
      known = this.#byCheck.get(known.change.previous | 0)
    }
    return undefined
  }

  /**
   * Decodes and caches the output of `write`, consuming the rest of the reader. Returns undefined if it refers to a
   * change that is not cached. Throws `CORE_DECODE_*`.
   */
  read(reader: Reader, writer: Writer, before?: KnownChange<Place>): KnownChange<Place> | undefined {
    const flags = reader.byte()
    if (flags & ~(TABLE | LENGTH | DEPS | NEXT)) reader.invalid('unknown flags')
    const last = flags & NEXT ? before : this.#byCheck.get(readUint32(reader) | 0)
    const table = flags & TABLE ? this.#byCheck.get(readUint32(reader) | 0) : last
    if (!last || !table) return undefined
    this.#spare.restore(reader, writer, flags, last.change, table.change.beginning)
    return this.#keepSpare(last.place)
  }
}
