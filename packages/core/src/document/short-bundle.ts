/**
 * Short bundles compress changes on an ordered channel by omitting what the receiver can derive from earlier changes.
 * This shrinks a keystroke from 100 bytes to 10. The receiver restores each change byte for byte, so checksums,
 * signatures, logs and stores are unaffected.
 *
 *     kind  count  changes:  flags  [size]  back  [table]  [length]  time  [deps]  payload
 *
 * Changes are numbered sequentially. `back` points to the author's previous change, `table` to one with equal actors.
 */

import type { ActorId } from '../causality/actor.ts'
import { Reader } from '../codec/reader.ts'
import { Slab } from '../codec/slab.ts'
import { Writer } from '../codec/writer.ts'
import { KIND_BUNDLE } from '../kernel/frame.ts'
import * as limits from '../limits.ts'
import { added } from '../lists.ts'
import { explain } from '../platform/platform.ts'
import { encodeBundle, readBundle } from './bundle.ts'
import { bytesOf, type ChangeRecord, type Decoded, isRecord, readChangeRecord, withBytes } from './change.ts'
import type { RecentChange } from './following-change.ts'
import { RecentChanges } from './recent-changes.ts'
import {
  DEPS,
  KIND_SHORT_BUNDLE,
  LENGTH,
  PREFIX_BYTES_MAX,
  REACH_MAX,
  SLAB_BYTES,
  TABLE,
  WHOLE,
} from './short-bundle-layout.ts'

/** Changes that are compressed against earlier changes on the same channel. */
export interface ShortBundle {
  /** The encoded bundle, for `ShortBundleReader`. */
  readonly bytes: Uint8Array
  /** The lowest sequence number that the bundle refers to. In a self-contained bundle, that of its first change. */
  readonly needs: number
  /** The authors of the earlier changes that the bundle refers to. */
  readonly authors: readonly ActorId[]
}

/** Returns whether the bytes are a short bundle, which only a `ShortBundleReader` can decode. */
export function isShortBundle(bytes: Uint8Array): boolean {
  return bytes[0] === KIND_SHORT_BUNDLE
}

/** A scratch buffer shared by all writers. Each writer copies its output before returning it. */
const shortBundles = /* @__PURE__ */ new Writer(0)

/** Compresses changes for an ordered channel by omitting what the receiver can derive from earlier ones. */
export class ShortBundleWriter {
  readonly #recent = new RecentChanges()
  #next = 0

  /**
   * Encodes a short bundle, or a plain one if the changes exceed `limits.shortBundleBytesMax`. Throws `CORE_DECODE_*`.
   * @param number the sequence number of the first change. By default, numbering continues from the last bundle.
   */
  write(changes: readonly (Uint8Array | ChangeRecord)[], number?: number): ShortBundle
  /** Encodes a short bundle from the bytes of changes. */
  write(changes: readonly Uint8Array[], number?: number): ShortBundle
  write(changes: readonly (Uint8Array | ChangeRecord)[], number: number = this.#next): ShortBundle {
    const size = changes.reduce((sum, change) => sum + bytesOf(change).length + PREFIX_BYTES_MAX, PREFIX_BYTES_MAX)
    if (size > limits.shortBundleBytesMax)
      return { bytes: encodeBundle(changes.map(bytesOf)), needs: number, authors: [] }
    const writer = shortBundles
    writer.length = 0
    writer.byte(KIND_SHORT_BUNDLE)
    writer.varint(changes.length)
    let needs = number
    let authors: ActorId[] = []
    for (let i = 0; i < changes.length; i += 1) {
      const change = changes[i] as Uint8Array | ChangeRecord
      const from = writer.length
      const refersTo = this.#write(writer, isRecord(change) ? change : readChangeRecord(change), number + i)
      if (i + 1 < changes.length) insertSize(writer, from + 1)
      if (!refersTo) continue
      needs = Math.min(needs, refersTo.number)
      const { author } = refersTo.beginning
      if (!authors.includes(author)) authors = added(authors, author)
    }
    this.#next = number + changes.length
    return { bytes: writer.finish(), needs, authors }
  }

  /** Writes one change. Returns the earliest change that it refers to, or undefined if it was written in full. */
  #write(writer: Writer, record: ChangeRecord, number: number): RecentChange | undefined {
    const { bytes } = record
    const recent = this.#recent
    const change = recent.add(number, record)
    const { beginning } = change
    const last = recent.lastOf(beginning.author, number)
    const table = last?.beginning === beginning ? last : recent.lastLike(beginning, number)
    if (!table || !last || !change.follows(last)) {
      writer.byte(WHOLE)
      writer.append(bytes)
      return undefined
    }
    writer.byte((table === last ? 0 : TABLE) | change.fields)
    writer.varint(number - last.number)
    if (table !== last) writer.varint(number - table.number)
    change.shorten(writer, bytes, last)
    return table
  }
}

/** Inserts a length prefix at `from` for the bytes written since that offset. */
function insertSize(writer: Writer, from: number): void {
  const size = writer.length - from
  writer.reserve(1)
  writer.bytes.copyWithin(from + 1, from, writer.length)
  writer.length += 1
  writer.prefix(from, from + 1, size)
}

/** All readers share this output buffer. One per bundle would be slow, and one per reader would waste memory. */
const restoredBundles = /* @__PURE__ */ new Slab(0)

/** Restores, byte for byte, the changes that a `ShortBundleWriter` has compressed. */
export class ShortBundleReader {
  readonly #recent = new RecentChanges()
  #next = 0

  /**
   * Expands a short bundle into a view of a shared buffer; copy the result to keep it. Other input is returned as is.
   * Throws `CORE_DECODE_*`, including for a reference to an unknown change, after which the channel is unusable.
   * @param behind the sequence number after the last change. By default, numbering continues from the last bundle.
   */
  read(bytes: Uint8Array, behind?: number): Uint8Array {
    return isShortBundle(bytes) ? restoredBundles.since(this.#expand(bytes, behind)) : bytes
  }

  /**
   * Like `read`, but returns records for `applyRecords`. Accepts short and plain bundles. The records' bytes are
   * views of a shared buffer or of the input.
   */
  readRecords(bytes: Uint8Array, behind?: number): readonly ChangeRecord[] {
    if (!isShortBundle(bytes)) return readBundle(bytes).map(readChangeRecord)
    const records: ChangeRecord[] = []
    this.#expand(bytes, behind, records)
    return records
  }

  /** Appends the full bundle to `restoredBundles`, and returns its offset. */
  #expand(bytes: Uint8Array, behind: number | undefined, records?: ChangeRecord[]): number {
    const reader = new Reader(bytes, 1)
    const count = reader.count(2)
    const next = behind ?? this.#next + count
    if (next < count) reader.invalid('value out of range')
    this.#next = next
    const { writer } = restoredBundles
    const at = restoredBundles.begin(SLAB_BYTES)
    writer.byte(KIND_BUNDLE)
    writer.varint(count)
    for (let left = count; left > 0; left -= 1) {
      const flags = reader.byte()
      const { end } = reader
      const size = left > 1 ? reader.count() : reader.remaining
      reader.end = reader.at + size
      const start = writer.length
      writer.byte(0)
      const decoded = this.#read(reader, writer, flags, next - left)
      const restoredSize = writer.length - start - 1
      writer.prefix(start, start + 1, restoredSize)
      records?.push(withBytes(decoded, restoredBundles.since(writer.length - restoredSize)))
      reader.end = end
      if (writer.length - at > limits.shortBundleBytesMax) reader.invalid('value out of range')
    }
    reader.finish()
    return at
  }

  #read(reader: Reader, writer: Writer, flags: number, number: number): Decoded {
    if (flags === WHOLE) {
      const record = readChangeRecord(reader.view(reader.remaining))
      this.#recent.add(number, record)
      writer.append(record.bytes)
      return record
    }
    if (flags & ~(TABLE | LENGTH | DEPS)) reader.invalid(explain('unknown flags'))
    const last = this.#back(reader, number)
    const { beginning } = flags & TABLE ? this.#back(reader, number) : last
    const change = this.#recent.vacate(number)
    const decoded = change.restore(reader, writer, flags, last, beginning)
    change.number = number
    return decoded
  }

  #back(reader: Reader, number: number): RecentChange {
    const back = reader.varint(REACH_MAX - 1)
    return (back > 0 ? this.#recent.at(number - back) : undefined) ?? reader.invalid(explain('unknown reference'))
  }
}
