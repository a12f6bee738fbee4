/**
 * Delta-encodes a change against its author's previous change, omitting the fields that the receiver can derive.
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

/** The state that a channel keeps about a recent change. Instances are reused. */
export class RecentChange implements ChangeRecord {
  beginning!: Beginning
  /** The sequence number of the change in the channel. */
  number = -1
  first = 0
  length = 0
  previous = 0
  timeMicros = 0
  /** The byte offsets of the dependencies and the payload. */
  depsAt = 0
  payloadAt = 0
  check = 0
  /** The first bytes of the payload, as 32-bit words. @internal */
  readonly words: number[] = []
  /** The payload's size in bytes, or 0 if it is too long to serve as the base for delta encoding. */
  payloadSize = 0

  /** @deprecated Not part of the public API. */
  get payload(): Uint8Array {
    return new Uint8Array(Int32Array.from(this.words).buffer)
  }

  /** Reads the change in `from..to`. Throws `CORE_DECODE_*`. The last two parameters remain for compatibility. */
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

  /** Whether this change directly follows `last` in its author's history. */
  follows(last: RecentChange): boolean {
    return this.first === last.first + last.length && this.previous === last.check && this.timeMicros >= last.timeMicros
  }

  /** Flags for the optional fields that must be encoded. @internal */
  get fields(): number {
    return (this.length === 1 ? 0 : LENGTH) | (this.payloadAt === this.depsAt + 1 ? 0 : DEPS)
  }

  /** Writes this change, whose full encoding is `bytes`, as a delta against `last`. @internal */
  shorten(writer: Writer, bytes: Uint8Array, last: RecentChange): void {
    const { fields, payloadAt } = this
    if (fields & LENGTH) writer.varint(this.length)
    writer.varint(this.timeMicros - last.timeMicros)
    if (fields & DEPS) writer.append(bytes.subarray(this.depsAt, payloadAt))
    writePayload(writer, bytes, payloadAt, this.words, last)
  }

  /**
   * Reads the output of `shorten`, consuming the rest of the reader, and writes the full change. Throws
   * `CORE_DECODE_*`. @internal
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
