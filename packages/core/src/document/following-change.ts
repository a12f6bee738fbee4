/**
 * A change as its difference from the one before it of the same author, which the receiver has: what follows from that is left out.
 *
 *     [length]  time  [deps]  payload
 */
import { checksumOf } from '../codec/checksum.ts'
import { Reader } from '../codec/reader.ts'
import { borrowView, readWords } from '../codec/words.ts'
import type { Writer } from '../codec/writer.ts'
import * as limits from '../limits.ts'
import type { Beginning } from './beginnings.ts'
import { type ChangeRecord, readRecord, writeRecord } from './change-record.ts'
import { DEPS, EXPECTED_BYTES_MAX, LENGTH, PAYLOAD_BYTES_MAX } from './short-bundle-layout.ts'
import { readPayload, writePayload } from './similar-payload.ts'

/** What a channel remembers of a change. The objects are reused. */
export class RecentChange implements ChangeRecord {
  beginning!: Beginning
  /** Its place in the channel. */
  number = -1
  first = 0
  length = 0
  previous = 0
  timeMicros = 0
  /** Where its dependencies begin in its bytes, and where its payload. */
  depsAt = 0
  payloadAt = 0
  check = 0
  /** The start of its payload. @internal */
  readonly words: number[] = []
  /** 0 for a payload that is too long to be referred to. */
  payloadSize = 0

  /** @deprecated Not part of the public API. */
  get payload(): Uint8Array {
    return new Uint8Array(Int32Array.from(this.words).buffer)
  }

  /** Takes the change in `from..to`. Throws `CORE_DECODE_*`. The last two parameters are released, and not needed. */
  read(bytes: Uint8Array, from?: number, to?: number, beginning?: object, view?: DataView): void
  read(bytes: Uint8Array, from = 0, to: number = bytes.length): void {
    const reader = new Reader(bytes, from, to)
    const view = borrowView(bytes)
    const { beginning, first, length, previous, timeMicros } = readRecord(reader, view)
    this.beginning = beginning
    this.first = first
    this.length = length
    this.previous = previous
    this.timeMicros = timeMicros
    this.depsAt = reader.at
    skipDeps(reader)
    this.payloadAt = reader.at
    this.#keep(view, from, reader.at, to)
  }

  /** Keeps the checksum and the payload of the change in `from..to`. */
  #keep(view: DataView, from: number, payloadAt: number, to: number): void {
    const size = to - payloadAt
    this.check = checksumOf(view, from, to, this.beginning.start)
    this.payloadSize = size > PAYLOAD_BYTES_MAX ? 0 : size
    readWords(view, payloadAt, payloadAt + Math.min(size, EXPECTED_BYTES_MAX), this.words)
  }

  /** Whether it is the next change of the author of another. */
  follows(last: RecentChange): boolean {
    return this.first === last.first + last.length && this.previous === last.check && this.timeMicros >= last.timeMicros
  }

  /** The flags of the optional fields that it needs. @internal */
  get fields(): number {
    return (this.length === 1 ? 0 : LENGTH) | (this.payloadAt === this.depsAt + 1 ? 0 : DEPS)
  }

  /** Writes its difference from the change that it follows. @param bytes of this change. @internal */
  shorten(writer: Writer, bytes: Uint8Array, last: RecentChange): void {
    const { fields, payloadAt } = this
    if (fields & LENGTH) writer.varint(this.length)
    writer.varint(this.timeMicros - last.timeMicros)
    if (fields & DEPS) writer.append(bytes.subarray(this.depsAt, payloadAt))
    writePayload(writer, bytes, payloadAt, this.words, last)
  }

  /**
   * Takes what `shorten` wrote, up to the end of the reader, and writes the whole change.
   * Throws `CORE_DECODE_*`. @internal
   */
  restore(reader: Reader, writer: Writer, fields: number, last: RecentChange, beginning: Beginning): void {
    const from = writer.length
    this.beginning = beginning
    this.first = last.first + last.length
    this.length = fields & LENGTH ? reader.varint(limits.dotCounterMax) : 1
    this.previous = last.check
    this.timeMicros = last.timeMicros + reader.varint()
    if (this.timeMicros > Number.MAX_SAFE_INTEGER) reader.invalid('out of range')
    writeRecord(writer, this)
    this.depsAt = writer.length - from
    if (fields & DEPS) {
      const { at } = reader
      skipDeps(reader)
      writer.append(reader.bytes.subarray(at, reader.at))
    } else writer.byte(0)
    this.payloadAt = writer.length - from
    readPayload(reader, writer, last)
    this.#keep(writer.view(), from, from + this.payloadAt, writer.length)
  }
}

function skipDeps(reader: Reader): void {
  for (let left = 2 * reader.count(2); left > 0; left -= 1) reader.varint()
}
