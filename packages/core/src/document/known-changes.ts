/**
 * Changes in a short form for channels that lose, repeat and reorder messages, as those between nodes do. A change refers to the one before it of
 * the same author by its check. So it can be restored wherever that one was seen lately, whoever sent it.
 *
 *     flags  [last]  [table]  [length]  time  [deps]  payload
 */

import { hashStart } from '../codec/checksum.ts'
import { readUint32, writeUint32 } from '../codec/numbers.ts'
import { Reader } from '../codec/reader.ts'
import type { Writer } from '../codec/writer.ts'
import { startsWith } from './beginnings.ts'
import { openChange } from './change.ts'
import { DEPS, fieldsOf, LENGTH, restoreFollowing, writeFollowing } from './following-change.ts'
import { KNOWN_MAX, NEXT, TABLE, TABLE_REACH_MAX } from './known-changes-layout.ts'
import { BEGINNING_BYTES_MAX, RecentChange, type SharedBeginning } from './recent-changes.ts'

/** Most changes are read from here: a copy costs less than a view of their own buffer. */
const scratch = new Uint8Array(512)
const scratchView = new DataView(scratch.buffer)

/** @typeParam Place where a change belongs, in the terms of the caller. */
export interface KnownChange<Place> {
  readonly change: RecentChange
  place: Place
}

export class KnownChanges<Place> {
  /** Used again from the oldest on. */
  readonly #all: KnownChange<Place>[] = []
  /** Keys are signed: engines are faster with small integers. */
  readonly #byCheck = new Map<number, KnownChange<Place>>()
  #oldest = 0
  /** What the last change was read from, and a view of it: restored changes share buffers. */
  #bytes: Uint8Array = scratch
  #view: DataView = scratchView

  /** Remembers a change. Answers undefined where others cannot refer to it. Throws `CORE_DECODE_*` for what is no change. */
  learn(bytes: Uint8Array, place: Place): KnownChange<Place> | undefined {
    const reader = new Reader(bytes)
    const beginning = this.#beginningOf(reader)
    if (beginning === undefined) return undefined
    const { length } = bytes
    if (length > scratch.length) return this.#add(reader.bytes, 0, length, beginning, place)
    for (let i = 0; i < length; i += 1) scratch[i] = bytes[i] as number
    return this.#add(scratch, 0, length, beginning, place)
  }

  /** Finds the beginning among the last changes of the author: most have it in common. */
  #beginningOf(reader: Reader): SharedBeginning | undefined {
    skipBeginning(reader)
    const { bytes, at, end } = reader
    reader.varint()
    reader.varint()
    let known = this.#byCheck.get(readUint32(reader) | 0)
    for (let left = TABLE_REACH_MAX; known !== undefined && left > 0; left -= 1) {
      const { beginning, previous } = known.change
      if (startsWith(bytes, 0, end, beginning.bytes)) return beginning
      known = this.#byCheck.get(previous | 0)
    }
    if (at > BEGINNING_BYTES_MAX) return undefined
    const own = bytes.slice(0, at)
    return { bytes: own, start: hashStart(own), author: openChange(bytes).header.actor }
  }

  #add(bytes: Uint8Array, from: number, to: number, beginning: SharedBeginning, place: Place): KnownChange<Place> {
    const known = this.#all[this.#oldest] ?? { change: new RecentChange(beginning), place }
    const { change } = known
    this.#all[this.#oldest] = known
    if (this.#byCheck.get(change.check | 0) === known) this.#byCheck.delete(change.check | 0)
    change.read(bytes, from, to, beginning, this.#viewOf(bytes))
    // It will be written from bytes of its own.
    change.depsAt -= from
    change.payloadAt -= from
    const same = this.#byCheck.get(change.check | 0)
    if (same !== undefined) return same
    known.place = place
    this.#byCheck.set(change.check | 0, known)
    this.#oldest = (this.#oldest + 1) % KNOWN_MAX
    return known
  }

  #viewOf(bytes: Uint8Array): DataView {
    if (bytes === scratch) return scratchView
    if (bytes !== this.#bytes) this.#view = new DataView(bytes.buffer)
    this.#bytes = bytes
    return this.#view
  }

  /**
   * Writes a change that was just learned. Answers false, with nothing written, where the one before it is not known.
   * @param before the change before it in the message.
   */
  write(writer: Writer, bytes: Uint8Array, { change }: KnownChange<Place>, before?: KnownChange<Place>): boolean {
    const last = this.#byCheck.get(change.previous | 0)
    const table = last && this.#tableOf(change, last)
    if (last === undefined || table === undefined || !change.follows(last.change)) return false
    const flags = fieldsOf(change) | (table === last ? 0 : TABLE) | (last === before ? NEXT : 0)
    writer.byte(flags)
    if (last !== before) writeUint32(writer, last.change.check)
    if (table !== last) writeUint32(writer, table.change.check)
    writeFollowing(writer, flags, bytes, change, last.change)
    return true
  }

  /** The latest earlier change of the author that begins like this one. */
  #tableOf({ beginning }: RecentChange, last: KnownChange<Place>): KnownChange<Place> | undefined {
    let known: KnownChange<Place> | undefined = last
    for (let left = TABLE_REACH_MAX; known !== undefined && left > 0; left -= 1) {
      if (known.change.beginning === beginning) return known
      known = this.#byCheck.get(known.change.previous | 0)
    }
    return undefined
  }

  /**
   * Restores a change from what `write` wrote, up to the end of the reader, and remembers it. Answers undefined where it refers to a change that is
   * not known here. Throws `CORE_DECODE_*`.
   */
  read(reader: Reader, writer: Writer, before?: KnownChange<Place>): KnownChange<Place> | undefined {
    const flags = reader.byte()
    if (flags & ~(TABLE | LENGTH | DEPS | NEXT)) reader.invalid('unknown features')
    const last = flags & NEXT ? before : this.#byCheck.get(readUint32(reader) | 0)
    const table = flags & TABLE ? this.#byCheck.get(readUint32(reader) | 0) : last
    if (last === undefined || table === undefined) return undefined
    const from = writer.length
    const { beginning } = table.change
    writer.append(beginning.bytes)
    restoreFollowing(reader, writer, flags, last.change)
    return this.#add(writer.bytes, from, writer.length, beginning, last.place)
  }
}

/** Skips kind, flags, incarnation and actors. */
function skipBeginning(reader: Reader): void {
  reader.byte()
  reader.varint()
  reader.skip(reader.varint())
  for (let left = reader.count(); left > 0; left -= 1) reader.skip(reader.varint())
}
