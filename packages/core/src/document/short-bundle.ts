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
import { Writer } from '../codec/writer.ts'
import { KIND_BUNDLE } from '../kernel/frame.ts'
import * as limits from '../limits.ts'
import { encodeBundle } from './bundle.ts'
import { DEPS, fieldsOf, LENGTH, restoreFollowing, writeFollowing } from './following-change.ts'
import { REACH_MAX, type RecentChange, RecentChanges } from './recent-changes.ts'
import { KIND_SHORT_BUNDLE, PREFIX_BYTES_MAX, SLAB_BYTES, TABLE, WHOLE } from './short-bundle-layout.ts'

const NOBODY: readonly ActorId[] = []

interface Reference {
  readonly needs: number
  readonly author: ActorId
}

export interface ShortBundle {
  readonly bytes: Uint8Array
  /** The first place whose change the receiver must have had; that of the bundle itself where it refers to none before it. */
  readonly needs: number
  /** The authors whose earlier changes it refers to. */
  readonly authors: readonly ActorId[]
}

export class ShortBundleWriter {
  readonly #recent = new RecentChanges()
  #next = 0

  /**
   * More than `limits.shortBundleBytesMax` becomes a plain bundle.
   * @param number the place of the first change, by default behind the last bundle. Throws `CORE_DECODE_*` for what is no change.
   */
  write(changes: readonly Uint8Array[], number: number = this.#next): ShortBundle {
    const size = changes.reduce((sum, { length }) => sum + length + PREFIX_BYTES_MAX, PREFIX_BYTES_MAX)
    if (size > limits.shortBundleBytesMax) return { bytes: encodeBundle(changes), needs: number, authors: NOBODY }
    const writer = Writer.take()
    writer.byte(KIND_SHORT_BUNDLE)
    writer.varint(changes.length)
    let needs = number
    const authors: ActorId[] = []
    for (let i = 0; i < changes.length; i += 1) {
      const change = changes[i] as Uint8Array
      const from = writer.length
      const refersTo = this.#write(writer, plainBytes(change), number + i)
      if (i + 1 < changes.length) insertSize(writer, from + 1)
      if (refersTo === undefined) continue
      needs = Math.min(needs, refersTo.needs)
      if (!authors.includes(refersTo.author)) authors.push(refersTo.author)
    }
    this.#next = number + changes.length
    const bytes = writer.finish()
    writer.release()
    return { bytes, needs, authors }
  }

  /** Answers what the change refers to; undefined for a whole one. */
  #write(writer: Writer, bytes: Uint8Array, number: number): Reference | undefined {
    const recent = this.#recent
    const table = recent.lastLike(bytes, 0, bytes.length, number)
    const last = table && recent.lastOf(table.beginning.author, number)
    if (table === undefined || last === undefined) {
      recent.addFirst(number, bytes)
      return writeWhole(writer, bytes)
    }
    const change = recent.add(number, bytes, 0, bytes.length, table.beginning)
    if (!change.follows(last)) return writeWhole(writer, bytes)
    const flags = (table === last ? 0 : TABLE) | fieldsOf(change)
    writer.byte(flags)
    writer.varint(number - last.number)
    if (flags & TABLE) writer.varint(number - table.number)
    writeFollowing(writer, flags, bytes, change, last)
    return { needs: Math.min(last.number, table.number), author: table.beginning.author }
  }
}

function writeWhole(writer: Writer, bytes: Uint8Array): undefined {
  writer.byte(WHOLE)
  writer.append(bytes)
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
const restoredBundles = new Writer(0)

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
    this.#next = next
    const writer = restoredBundles
    if (writer.length >= writer.bytes.length / 2) {
      writer.bytes = new Uint8Array(SLAB_BYTES)
      writer.length = 0
    }
    const at = writer.length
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
    return writer.bytes.subarray(at, writer.length)
  }

  #read(reader: Reader, writer: Writer, flags: number, number: number): void {
    if (flags === WHOLE) {
      const bytes = reader.view(reader.remaining)
      const like = this.#recent.lastLike(bytes, 0, bytes.length, number)
      if (like === undefined) this.#recent.addFirst(number, bytes)
      else this.#recent.add(number, bytes, 0, bytes.length, like.beginning)
      writer.append(bytes)
      return
    }
    if (flags & ~(TABLE | LENGTH | DEPS)) reader.invalid('unknown features')
    const last = this.#back(reader, number)
    const { beginning } = flags & TABLE ? this.#back(reader, number) : last
    const from = writer.length
    writer.append(beginning.bytes)
    restoreFollowing(reader, writer, flags, last)
    this.#recent.add(number, writer.bytes, from, writer.length, beginning)
  }

  #back(reader: Reader, number: number): RecentChange {
    const back = reader.varint(REACH_MAX - 1)
    return (back > 0 ? this.#recent.at(number - back) : undefined) ?? reader.invalid('refers to what is not known')
  }
}
