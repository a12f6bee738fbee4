/**
 * Changes in a short form for channels that lose, repeat and reorder messages, as those between nodes do. A change refers to the one before it of
 * the same author by its check. So it can be restored wherever that one was seen lately, whoever sent it.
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

/** @typeParam Place where a change belongs, in the terms of the caller. */
export interface KnownChange<Place> {
  readonly change: RecentChange
  place: Place
}

export class KnownChanges<Place> {
  /** Used again from the oldest on. */
  readonly #all: RecentChange[] = []
  /** Keys are signed: engines are faster with small integers. */
  readonly #byCheck = new Map<number, KnownChange<Place>>()
  #oldest = 0
  /** The entry that is filled next. Nothing refers to it, so bytes that are refused change nothing. */
  #spare = new RecentChange()

  /** Remembers a change. Answers undefined where others cannot refer to it. Throws `CORE_DECODE_*` for what is no change. */
  learn(bytes: Uint8Array, place: Place): KnownChange<Place> | undefined {
    this.#spare.read(bytes)
    return this.#spare.beginning.bytes.length > BEGINNING_BYTES_MAX ? undefined : this.#keepSpare(place)
  }

  #keepSpare(place: Place): KnownChange<Place> {
    const change = this.#spare
    const same = this.#byCheck.get(change.check | 0)
    if (same !== undefined) return same
    const oldest = this.#all[this.#oldest]
    if (oldest !== undefined) this.#byCheck.delete(oldest.check | 0)
    this.#spare = oldest ?? new RecentChange()
    this.#all[this.#oldest] = change
    this.#oldest = (this.#oldest + 1) % KNOWN_MAX
    const known = { change, place }
    this.#byCheck.set(change.check | 0, known)
    return known
  }

  /**
   * Writes a change that was just learned. Answers false, with nothing written, where the one before it is not known.
   * @param before the change before it in the message.
   */
  write(writer: Writer, bytes: Uint8Array, { change }: KnownChange<Place>, before?: KnownChange<Place>): boolean {
    const last = this.#byCheck.get(change.previous | 0)
    const table = last && this.#tableOf(change, last)
    if (last === undefined || table === undefined || !change.follows(last.change)) return false
    const flags = change.fields | (table === last ? 0 : TABLE) | (last === before ? NEXT : 0)
    writer.byte(flags)
    if (last !== before) writeUint32(writer, last.change.check)
    if (table !== last) writeUint32(writer, table.change.check)
    change.shorten(writer, bytes, last.change)
    return true
  }

  /** The latest earlier change of the author that begins like this one. */
  #tableOf({ beginning }: RecentChange, last: KnownChange<Place>): KnownChange<Place> | undefined {
    let known: KnownChange<Place> | undefined = last
    for (let left = TABLE_REACH_MAX; known !== undefined && left > 0; left -= 1) {
      if (isSameBeginning(known.change.beginning, beginning)) return known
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
    this.#spare.restore(reader, writer, flags, last.change, table.change.beginning)
    return this.#keepSpare(last.place)
  }
}
