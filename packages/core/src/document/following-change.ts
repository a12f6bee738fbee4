/**
 * Delta-encodes a change against its author's previous change, omitting the fields that the receiver can derive.
 *
 *     [length]  time  [deps]  payload
 */
import { checksumOf } from '../codec/checksum.ts'
import type { Reader } from '../codec/reader.ts'
import { borrowView, readWords } from '../codec/words.ts'
import type { Writer } from '../codec/writer.ts'
import * as limits from '../limits.ts'
import type { Beginning } from './beginnings.ts'
import {
  type ChangeRecord,
  checkDots,
  type Decoded,
  headerOf,
  NO_DEPS,
  readChangeRecord,
  readDeps,
  writeLink,
} from './change.ts'
import { DEPS, EXPECTED_BYTES_MAX, LENGTH, PAYLOAD_BYTES_MAX } from './short-bundle-layout.ts'
import { readPayload, writePayload } from './similar-payload.ts'

/** The state that a channel keeps about a recent change. Instances are reused. */
export class RecentChange {
  beginning!: Beginning
  /** The sequence number of the change in the channel. */
  number = -1
  first = 0
  length = 0
  previous = 0
  timeMicros = 0
  /** The byte offsets of the dependencies and the payload, which here includes any metadata. */
  depsAt = 0
  payloadAt = 0
  check = 0
  /** The first bytes of the payload, as 32-bit words. @internal */
  readonly words: number[] = []
  /** The payload's size in bytes, or 0 if it is too long to serve as the base for delta encoding. */
  payloadSize = 0

  /** @internal */
  get payload(): Uint8Array {
    return new Uint8Array(Int32Array.from(this.words).buffer)
  }

  /** Reads the change in `from..to`. Throws `CORE_DECODE_*`. */
  read(bytes: Uint8Array, from = 0, to: number = bytes.length): void {
    this.take(readChangeRecord(to - from === bytes.length ? bytes : bytes.subarray(from, to)))
  }

  /** Copies the fields needed to delta-encode later changes, without retaining the record's buffer. @internal */
  take(record: ChangeRecord): void {
    this.#keep(record, borrowView(record.bytes), 0, record.bytes.length)
  }

  #keep({ header, prefix, depsAt, noteAt, check }: Decoded, view: DataView, from: number, to: number): void {
    this.beginning = prefix
    this.first = header.first
    this.length = header.length
    this.previous = header.previous
    this.timeMicros = header.timeMicros
    this.depsAt = depsAt
    this.payloadAt = noteAt
    this.check = check
    const payloadAt = from + noteAt
    const size = to - payloadAt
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
    if (fields & DEPS) writer.append(bytes, payloadAt - this.depsAt, this.depsAt)
    writePayload(writer, bytes, payloadAt, this.words, last)
  }

  /**
   * Reads the output of `shorten`, consuming the rest of the reader, and writes the full change. The result
   * treats any metadata as payload. Throws `CORE_DECODE_*`. @internal
   */
  restore(reader: Reader, writer: Writer, fields: number, last: RecentChange, prefix: Beginning): Decoded {
    const from = writer.length
    const first = last.first + last.length
    const length = fields & LENGTH ? reader.varint(limits.dotCounterMax) : 1
    const timeMicros = last.timeMicros + reader.varint()
    if (timeMicros > Number.MAX_SAFE_INTEGER) reader.invalid('value out of range')
    checkDots(reader, first, length)
    const { at } = reader
    const deps = fields & DEPS ? readDeps(reader, prefix.actors) : NO_DEPS
    const header = headerOf(prefix, { first, length, previous: last.check, timeMicros }, deps)
    writeLink(writer, prefix, header)
    const depsAt = writer.length - from
    if (fields & DEPS) writer.append(reader.bytes, reader.at - at, at)
    else writer.byte(0)
    const noteAt = writer.length - from
    readPayload(reader, writer, last)
    const view = writer.view()
    const check = checksumOf(view, from, writer.length, prefix.start)
    const decoded = { header, prefix, depsAt, noteAt, payloadAt: noteAt, check }
    this.#keep(decoded, view, from, writer.length)
    return decoded
  }
}
