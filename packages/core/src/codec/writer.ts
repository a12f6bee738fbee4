/**
 * Appends binary data to a growable buffer. Integers are LEB128 varints in their shortest form, so that equal values
 * have equal bytes.
 */

import { writeAscii, writeShortAscii, writeUtf8 } from './utf8.ts'
import { viewOf } from './words.ts'
import { LONG_UNITS_MIN, RESTING_BYTES_MAX, RESTING_MAX, SHORT_BYTES_MAX } from './writer-sizes.ts'

/** A pool of idle writers. Most blocks are small, so allocating a buffer would cost more than writing them. */
const resting: Writer[] = []

/** Writes a varint and returns the offset after it. The caller must reserve 8 bytes. */
export function putVarint(bytes: Uint8Array, from: number, value: number): number {
  let rest = value
  let at = from
  if (rest > 0x7fff_ffff) {
    // Write the low 28 bits first, so that the loop below works on a small integer, which is faster.
    const high = Math.floor(rest / 0x1000_0000)
    const low = rest - high * 0x1000_0000
    bytes[at] = low | 128
    bytes[at + 1] = (low >>> 7) | 128
    bytes[at + 2] = (low >>> 14) | 128
    bytes[at + 3] = (low >>> 21) | 128
    at += 4
    rest = high
  }
  while (rest > 127) {
    bytes[at] = (rest & 127) | 128
    at += 1
    rest >>>= 7
  }
  bytes[at] = rest
  return at + 1
}

/** Encodes the binary format into a buffer that grows as needed. */
export class Writer {
  /** The buffer, of which the first `length` bytes are valid. It is replaced when it grows. */
  declare bytes: Uint8Array
  /** The number of bytes written. */
  length = 0
  #viewed: Uint8Array | undefined
  #view!: DataView

  /** Returns an empty writer, from the pool if possible. Call `release` when done. */
  static take(): Writer {
    return resting.pop() ?? new Writer(1024)
  }

  /** Returns this writer to the pool. It must not be used afterwards. */
  release(): void {
    if (resting.length === RESTING_MAX || this.bytes.length > RESTING_BYTES_MAX) return
    this.length = 0
    resting.push(this)
  }

  constructor(capacity = 64) {
    this.bytes = new Uint8Array(capacity)
  }

  /** Returns a `DataView` of the buffer for 32-bit access. It is valid until the buffer grows. @internal */
  view(): DataView {
    if (this.#viewed !== this.bytes) {
      this.#viewed = this.bytes
      this.#view = viewOf(this.bytes)
    }
    return this.#view
  }

  /** Makes room for `count` more bytes. */
  reserve(count: number): void {
    if (this.length + count > this.bytes.length) this.#grow(count)
  }

  #grow(count: number): void {
    // Add some slack, because a large write is nearly always followed by a small one.
    const grown = new Uint8Array(Math.max(this.length + count + 64, this.bytes.length * 2))
    grown.set(this.bytes.subarray(0, this.length))
    this.bytes = grown
  }

  /** Appends one unsigned byte. */
  byte(value: number): void {
    if (this.length === this.bytes.length) this.#grow(1)
    this.bytes[this.length++] = value
  }

  /** Writes a non-negative safe integer. */
  varint(value: number): void {
    // Fast path: most varints are one byte, and a function this short gets inlined.
    if (value < 128) this.byte(value)
    else this.#longVarint(value)
  }

  #longVarint(value: number): void {
    this.reserve(8)
    this.length = putVarint(this.bytes, this.length, value)
  }

  /** Appends `count` bytes of `from`, starting at offset `at`. */
  append(from: Uint8Array, count: number = from.length, at = 0): void {
    this.reserve(count)
    const { bytes, length } = this
    // For a few bytes a loop is faster than the platform call.
    if (count < 40) for (let i = 0; i < count; i += 1) bytes[length + i] = from[at + i] as number
    else bytes.set(count === from.length ? from : from.subarray(at, at + count), length)
    this.length = length + count
  }

  /** Writes a length-prefixed string, by default in UTF-8. */
  string(text: string, encode: typeof writeUtf8 = writeUtf8): void {
    const units = text.length
    if (units >= LONG_UNITS_MIN && this.#longAscii(text)) return
    this.reserve(units * 3 + 10)
    const { bytes, length } = this
    if (writeShortAscii(text, bytes, length + 1)) {
      bytes[length] = units
      this.length = length + 1 + units
    } else this.#encoded(text, encode)
  }

  #encoded(text: string, encode: typeof writeUtf8): void {
    const units = text.length
    // Most text is ASCII, so assume one byte per code unit and correct the length prefix afterwards if needed.
    const start = this.length
    this.varint(units)
    const body = this.length
    const written = encode(text, this.bytes, body)
    this.length = body + written
    if (written !== units) this.prefix(start, body, written)
  }

  /** Writes a long string without reserving 3 bytes per unit. If it is not ASCII, writes nothing and returns false. */
  #longAscii(text: string): boolean {
    const units = text.length
    const start = this.length
    this.reserve(units + 10)
    this.varint(units)
    const written = writeAscii(text, this.bytes.subarray(this.length, this.length + units))
    this.length = written ? this.length + units : start
    return written
  }

  /** Writes the length prefix at `start` for the `size` bytes at `body`. Moves the body if the prefix does not fit. */
  prefix(start: number, body: number, size: number): void {
    if (size < 128 && body === start + 1) {
      this.bytes[start] = size
      return
    }
    let prefix = 1
    for (let rest = size; rest > 127; rest = Math.floor(rest / 128)) prefix += 1
    this.reserve(prefix)
    this.bytes.copyWithin(start + prefix, body, body + size)
    this.length = start
    this.varint(size)
    this.length += size
  }

  /** A copy of the bytes written. */
  finish(): Uint8Array {
    const { bytes, length } = this
    if (length > SHORT_BYTES_MAX) return bytes.slice(0, length)
    const copy = new Uint8Array(length)
    for (let i = 0; i < length; i += 1) copy[i] = bytes[i] as number
    return copy
  }
}
