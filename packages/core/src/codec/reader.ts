/**
 * Reads what `Writer` writes, without trusting it: lengths are checked before anything is allocated, and only the shortest form of an integer is
 * accepted. Errors contain the position.
 */
import { refuse } from '../errors.ts'
import { readUtf8 } from './utf8.ts'

/** A plain `Uint8Array` of the same memory: `slice` of a `Buffer` does not copy, and its owner may use it again. */
export function plainBytes(bytes: Uint8Array): Uint8Array {
  return bytes.constructor === Uint8Array ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
}

export class Reader {
  declare bytes: Uint8Array
  declare at: number
  declare end: number
  /** Errors count their position from here. */
  #origin = 0

  constructor(bytes: Uint8Array, from = 0, to: number = bytes.length) {
    this.bytes = plainBytes(bytes)
    this.at = from
    this.end = to
  }

  /** Begins to read another block. */
  restart(bytes: Uint8Array, from: number, to: number): void {
    this.#origin = from
    this.bytes = bytes
    this.at = from
    this.end = to
  }

  get remaining(): number {
    return this.end - this.at
  }

  /** @param what one of few messages that all decoders share. The error adds the position; `docs/protocol/format.md` has the format. */
  invalid(what: string): never {
    return refuse('CORE_DECODE_INVALID', `${what} at byte ${this.at - this.#origin}`)
  }

  #need(count: number): void {
    if (count > this.end - this.at) {
      refuse('CORE_DECODE_TRUNCATED', `${count} bytes expected at byte ${this.at - this.#origin}`)
    }
  }

  byte(): number {
    if (this.at === this.end) this.#need(1)
    return this.bytes[this.at++] as number
  }

  /** A non-negative integer of at most `max`. */
  varint(max: number = Number.MAX_SAFE_INTEGER): number {
    const byte = this.byte()
    // Most take one byte, and a function this short is inlined into its callers.
    return byte < 128 && byte <= max ? byte : this.#longVarint(byte, max)
  }

  /** Reads the rest of an integer in halves of four bytes, as engines are faster with small integers. */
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
    if (byte === 0 || shift === 56) this.invalid('not canonical')
    if (byte > 127) this.#need(1)
    const value = high === 0 ? low : high * 2 ** 28 + low
    if (value > max) this.invalid('out of range')
    return value
  }

  /** A count of items of at least `bytesEach` bytes. Refuses more than the remaining bytes can hold. */
  count(bytesEach = 1): number {
    const count = this.varint()
    this.#need(count * bytesEach)
    return count
  }

  /** Skips bytes. */
  skip(count: number): void {
    this.#need(count)
    this.at += count
  }

  /** A view of the next bytes. Copy it to keep it. */
  view(count: number): Uint8Array {
    this.skip(count)
    return this.bytes.subarray(this.at - count, this.at)
  }

  /** Text of at most `bytesMax` bytes, UTF-8 unless told otherwise. */
  string(bytesMax: number, decode: typeof readUtf8 = readUtf8): string {
    const size = this.varint(bytesMax)
    const { at } = this
    this.skip(size)
    return decode(this.bytes, at, this.at)
  }

  /** Skips the next string if it is equal to a known one in ASCII, which then need not be built and checked again. */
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

  /** Refuses bytes left over. */
  finish(): void {
    if (this.at !== this.end) this.invalid('not as announced')
  }
}
