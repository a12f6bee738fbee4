/**
 * Decodes untrusted input in the format of `Writer`. Lengths are checked before anything is allocated, and only the
 * shortest encoding of an integer is accepted. Errors include the byte offset.
 */

import { refuse } from '../errors.ts'
import { explain } from '../platform/platform.ts'
import { readUtf8 } from './utf8.ts'

/** Returns a plain `Uint8Array` view. `Buffer.slice` does not copy, which is unsafe if the buffer is reused. */
export function plainBytes(bytes: Uint8Array): Uint8Array {
  if (!bytes) refuse('CORE_VALUE_INVALID', explain(`expected bytes, got ${bytes}`))
  return bytes.constructor === Uint8Array ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
}

/** Decodes the binary format from a byte array. Reading past the end throws a `CoreError`. */
export class Reader {
  /** The whole input, including any bytes outside the range being read. */
  declare bytes: Uint8Array
  /** The offset of the next byte to read. */
  declare at: number
  /** The offset at which the input ends, exclusive. */
  declare end: number
  /** Offsets in error messages are relative to this position. */
  #origin = 0

  constructor(bytes: Uint8Array, from = 0, to: number = bytes.length) {
    this.bytes = plainBytes(bytes)
    this.at = from
    this.end = to
  }

  /** Resets the reader to another block. */
  restart(bytes: Uint8Array, from: number, to: number): void {
    this.#origin = from
    this.bytes = bytes
    this.at = from
    this.end = to
  }

  /** The number of unread bytes. */
  get remaining(): number {
    return this.end - this.at
  }

  /** Throws for input that violates `docs/protocol/format.md`. The message contains `what` and the byte offset. */
  invalid(what = 'invalid encoding'): never {
    return refuse('CORE_DECODE_INVALID', explain(`invalid data: ${what} at byte ${this.at - this.#origin}`))
  }

  #need(count: number): void {
    if (count > this.end - this.at) {
      refuse('CORE_DECODE_TRUNCATED', explain(`expected ${count} bytes at byte ${this.at - this.#origin}`))
    }
  }

  /** Reads one unsigned byte. */
  byte(): number {
    if (this.at === this.end) this.#need(1)
    return this.bytes[this.at++] as number
  }

  /** Reads a non-negative integer of at most `max`. */
  varint(max: number = Number.MAX_SAFE_INTEGER): number {
    const byte = this.byte()
    // Fast path: most varints are one byte, and a function this short gets inlined.
    return byte < 128 && byte <= max ? byte : this.#longVarint(byte, max)
  }

  /** Reads the rest of a varint as two 28-bit halves, because engines are faster with small integers. */
  #longVarint(first: number, max: number): number {
    const { bytes, end } = this
    let { at } = this
    let byte = first
    let low = byte & 127
    let high = 0
    let shift = 0
    while (byte > 127 && at < end && shift < 56) {
      byte = bytes[at++] as number
      shift += 7
      if (shift < 28) low |= (byte & 127) << shift
      else high |= (byte & 127) << (shift - 28)
    }
    this.at = at
    if (byte === 0 || shift === 56) this.invalid('invalid encoding')
    if (byte > 127) this.#need(1)
    const value = high === 0 ? low : high * 2 ** 28 + low
    if (value > max) this.invalid('value out of range')
    return value
  }

  /** Reads an item count. Throws if the remaining input is shorter than `bytesEach` bytes per item. */
  count(bytesEach = 1): number {
    const count = this.varint()
    this.#need(count * bytesEach)
    return count
  }

  /** Advances by `count` bytes. Throws if fewer remain. */
  skip(count: number): void {
    this.#need(count)
    this.at += count
  }

  /** Reads `count` bytes as a view of the input. Callers that keep the bytes must copy them. */
  view(count: number): Uint8Array {
    this.skip(count)
    return this.bytes.subarray(this.at - count, this.at)
  }

  /** Reads a length-prefixed string of at most `bytesMax` bytes, by default in UTF-8. */
  string(bytesMax: number, decode: typeof readUtf8 = readUtf8): string {
    const size = this.varint(bytesMax)
    const { at } = this
    this.skip(size)
    return decode(this.bytes, at, this.at)
  }

  /** Consumes the next string if it equals the ASCII string `text`. This avoids decoding a known string again. */
  takes(text: string): boolean {
    const { bytes, at } = this
    const size = text.length
    if (size > 127 || size >= this.end - at || bytes[at] !== size) return false
    for (let i = 0; i < size; i += 1) {
      const unit = text.charCodeAt(i)
      if (unit > 127 || bytes[at + 1 + i] !== unit) return false
    }
    this.at = at + 1 + size
    return true
  }

  /** Whether exactly `count` bytes are left, and all are zero. */
  endsInZeros(count: number): boolean {
    const { bytes, at, end } = this
    if (end - at !== count) return false
    for (let i = at; i < end; i += 1) if (bytes[i] !== 0) return false
    return true
  }

  /** Throws if any bytes are left unread. */
  finish(): void {
    if (this.at !== this.end) this.invalid('invalid length')
  }
}
