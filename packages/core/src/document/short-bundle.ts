/**
 * Short bundles: what two sides send each other over a channel that keeps the order. A typed character takes 100 bytes as a change, nearly all of
 * them the same as in its author's change before. Here it takes 10, as a change leaves out what follows from earlier ones. The receiver restores
 * each change byte for byte, so checks, signatures, logs and stores never see this form.
 *
 *     kind  count  changes:  flags  [size]  back  [table]  [length]  time  [deps]  payload
 *
 * Each change has a number, its place in the channel. `back` leads to the last change of its author, `table` to one with the same actors.
 */

import type { ActorId } from '../causality/actor.ts'
import { plainBytes, Reader } from '../codec/reader.ts'
import { Slab } from '../codec/slab.ts'
import { Writer } from '../codec/writer.ts'
import { KIND_BUNDLE } from '../kernel/frame.ts'
import * as limits from '../limits.ts'
import { added } from '../lists.ts'
import { encodeBundle } from './bundle.ts'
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

export interface ShortBundle {
  readonly bytes: Uint8Array
  /** The first place whose change the receiver must have had; that of the bundle itself where it refers to none before it. */
  readonly needs: number
  /** The authors whose earlier changes it refers to. */
  readonly authors: readonly ActorId[]
}

/** All writers write here, and return a copy. */
const shortBundles = /* @__PURE__ */ new Writer(0)

export class ShortBundleWriter {
  readonly #recent = new RecentChanges()
  #next = 0

  /**
   * More than `limits.shortBundleBytesMax` becomes a plain bundle.
   * @param number the place of the first change, by default behind the last bundle. Throws `CORE_DECODE_*` for what is no change.
   */
  write(changes: readonly Uint8Array[], number: number = this.#next): ShortBundle {
    const size = changes.reduce((sum, { length }) => sum + length + PREFIX_BYTES_MAX, PREFIX_BYTES_MAX)
    if (size > limits.shortBundleBytesMax) return { bytes: encodeBundle(changes), needs: number, authors: [] }
    const writer = shortBundles
    writer.length = 0
    writer.byte(KIND_SHORT_BUNDLE)
    writer.varint(changes.length)
    let needs = number
    let authors: ActorId[] = []
    for (let i = 0; i < changes.length; i += 1) {
      const change = changes[i] as Uint8Array
      const from = writer.length
      const refersTo = this.#write(writer, plainBytes(change), number + i)
      if (i + 1 < changes.length) insertSize(writer, from + 1)
      if (refersTo === undefined) continue
      needs = Math.min(needs, refersTo.number)
      const { author } = refersTo.beginning
      if (!authors.includes(author)) authors = added(authors, author)
    }
    this.#next = number + changes.length
    return { bytes: writer.finish(), needs, authors }
  }

  /** Returns the earliest change that it refers to; undefined if it is written whole. */
  #write(writer: Writer, bytes: Uint8Array, number: number): RecentChange | undefined {
    const recent = this.#recent
    const change = recent.add(number, bytes)
    const { beginning } = change
    const last = recent.lastOf(beginning.author, number)
    const table = last?.beginning === beginning ? last : recent.lastLike(beginning, number)
    if (table === undefined || last === undefined || !change.follows(last)) {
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

/** Puts the size of what was written from an offset on before it. */
function insertSize(writer: Writer, from: number): void {
  const size = writer.length - from
  writer.reserve(1)
  writer.bytes.copyWithin(from + 1, from, writer.length)
  writer.length += 1
  writer.prefix(from, from + 1, size)
}

/** All readers write here: a buffer for each bundle would cost more than the rest, and one for each reader more memory than a connection. */
const restoredBundles = /* @__PURE__ */ new Slab(0)

export class ShortBundleReader {
  readonly #recent = new RecentChanges()
  #next = 0

  /**
   * The bundle as it was before it was shortened. Answers bytes of another kind as they are, and others as a view of a buffer that
   * bundles share: copy what you keep.
   * @param behind the place behind its last change, by default counted from the bundle before. Throws `CORE_DECODE_*`, also where it refers to a
   * change that is not known here: the channel cannot go on then.
   */
  read(bytes: Uint8Array, behind?: number): Uint8Array {
    if (bytes[0] !== KIND_SHORT_BUNDLE) return bytes
    const reader = new Reader(bytes, 1)
    const count = reader.count(2)
    const next = behind ?? this.#next + count
    if (next < count) reader.invalid('out of range')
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
      this.#read(reader, writer, flags, next - left)
      writer.prefix(start, start + 1, writer.length - start - 1)
      reader.end = end
      if (writer.length - at > limits.shortBundleBytesMax) reader.invalid('out of range')
    }
    reader.finish()
    return restoredBundles.since(at)
  }

  #read(reader: Reader, writer: Writer, flags: number, number: number): void {
    if (flags === WHOLE) {
      const bytes = reader.view(reader.remaining)
      this.#recent.add(number, bytes)
      writer.append(bytes)
      return
    }
    if (flags & ~(TABLE | LENGTH | DEPS)) reader.invalid('unknown features')
    const last = this.#back(reader, number)
    const { beginning } = flags & TABLE ? this.#back(reader, number) : last
    const change = this.#recent.vacate(number)
    change.restore(reader, writer, flags, last, beginning)
    change.number = number
  }

  #back(reader: Reader, number: number): RecentChange {
    const back = reader.varint(REACH_MAX - 1)
    return (back > 0 ? this.#recent.at(number - back) : undefined) ?? reader.invalid('refers to what is not known')
  }
}
