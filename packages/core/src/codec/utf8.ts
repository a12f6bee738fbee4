/** Strict UTF-8 encoding and decoding. */

import { refuse } from '../errors.ts'
import { explain } from '../platform/platform.ts'
import { platform } from './text-coders.ts'
import { SHORT_UNITS_MAX } from './writer-sizes.ts'

const decoder = new platform.TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const encoder = new platform.TextEncoder()

/** Whether a value is a string without lone surrogates, and can therefore be encoded as UTF-8. */
export function isWellFormed(text: unknown): boolean {
  return typeof text === 'string' && text.isWellFormed()
}

/** Writes a well-formed string and returns its size in bytes. The caller must reserve 3 bytes per code unit. */
export function writeUtf8(text: string, into: Uint8Array, at: number): number {
  return writeShortAscii(text, into, at) ? text.length : encoder.encodeInto(text, into.subarray(at)).written
}

/** Writes short ASCII strings, such as keys and ids, faster than `TextEncoder`. Returns false for other strings. */
export function writeShortAscii(text: string, into: Uint8Array, at: number): boolean {
  const units = text.length
  if (units > SHORT_UNITS_MAX) return false
  for (let i = 0; i < units; i += 1) {
    const unit = text.charCodeAt(i)
    if (unit > 127) return false
    into[at + i] = unit
  }
  return true
}

/** Encodes a well-formed string as UTF-8. */
export function encodeUtf8(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length * 3)
  return bytes.slice(0, writeUtf8(text, bytes, 0))
}

/** Decodes UTF-8. Throws `CORE_DECODE_INVALID` on invalid input. */
export function decodeUtf8(bytes: Uint8Array): string {
  return readUtf8(bytes, 0, bytes.length)
}

/** Writes a string into a buffer sized at one byte per code unit. Returns false if the string is not ASCII. */
export function writeAscii(text: string, into: Uint8Array): boolean {
  return encoder.encodeInto(text, into).read === text.length
}

/** Decodes a range of bytes as UTF-8. Throws on invalid input. */
export function readUtf8(bytes: Uint8Array, from: number, to: number): string {
  if (to - from < 24) {
    let units = 0
    for (let i = from; i < to; i += 1) units |= bytes[i] as number
    if (units < 128) return readAscii(bytes, from, to)
  }
  try {
    return decoder.decode(bytes.subarray(from, to))
  } catch {
    // The decoder's TypeError has no further details to pass on.
    return refuse('CORE_DECODE_INVALID', explain('not UTF-8'))
  }
}

/** Decodes ASCII several characters at a time, to create fewer temporary strings. */
function readAscii(bytes: Uint8Array, from: number, to: number): string {
  const unit = (i: number): number => bytes[i] as number
  let text = ''
  let i = from
  for (; i + 8 <= to; i += 8) {
    const a = unit(i)
    const b = unit(i + 1)
    const c = unit(i + 2)
    const d = unit(i + 3)
    text += String.fromCharCode(a, b, c, d, unit(i + 4), unit(i + 5), unit(i + 6), unit(i + 7))
  }
  if (i + 4 <= to) {
    text += String.fromCharCode(unit(i), unit(i + 1), unit(i + 2), unit(i + 3))
    i += 4
  }
  for (; i < to; i += 1) text += String.fromCharCode(unit(i))
  return text
}

/** Compares two well-formed strings, or their prefixes, in UTF-8 byte order, which equals code point order. */
export function compareUtf8(a: string, b: string, aLength: number = a.length, bLength: number = b.length): number {
  const shared = Math.min(aLength, bLength)
  for (let i = 0; i < shared; i += 1) {
    const x = a.charCodeAt(i)
    const y = b.charCodeAt(i)
    if (x !== y) {
      // Sort surrogates last: they encode code points above U+FFFF, although their own values are below U+E000.
      const xHigh = x >= 0xd800 && x < 0xe000
      const yHigh = y >= 0xd800 && y < 0xe000
      return xHigh === yHigh ? x - y : xHigh ? 1 : -1
    }
  }
  return aLength - bLength
}

/** Whether a well-formed string is longer than `bytesMax` bytes in UTF-8. */
export function takesMore(text: string, bytesMax: number): boolean {
  // A code unit takes three bytes at most.
  if (text.length * 3 <= bytesMax) return false
  return text.length > bytesMax || writeUtf8(text, new Uint8Array(text.length * 3), 0) > bytesMax
}

/** Throws unless a string is well-formed and fits in `bytesMax`, the value of the limit named `limit`. */
export function checkString(text: string, bytesMax: number, limit: string): void {
  if (!isWellFormed(text)) refuse('CORE_VALUE_INVALID', explain('expected a well-formed string'))
  if (takesMore(text, bytesMax)) refuse('CORE_LIMIT_EXCEEDED', explain(`limits.${limit} exceeded`))
}
