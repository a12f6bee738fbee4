/**
 * Converts strings with lone surrogates, which arise when concurrent edits split a surrogate pair: to and from WTF-8
 * (Sapin), and from code units.
 */

import { refuse } from '../errors.ts'
import { explain } from '../platform/platform.ts'
import { platform } from './text-coders.ts'
import { isWellFormed, readUtf8, writeUtf8 } from './utf8.ts'

/** Writes a string, encoding each lone surrogate as three bytes. The caller must reserve 3 bytes per code unit. */
export function writeWtf8(text: string, into: Uint8Array, at: number): number {
  if (isWellFormed(text)) return writeUtf8(text, into, at)
  let to = at
  for (const character of text) {
    const unit = character.charCodeAt(0)
    if (character.length === 1 && unit >= 0xd800 && unit < 0xe000) {
      into[to] = 0xed
      into[to + 1] = 0x80 | ((unit >>> 6) & 63)
      into[to + 2] = 0x80 | (unit & 63)
      to += 3
    } else to += writeUtf8(character, into, to)
  }
  return to - at
}

/** Decodes WTF-8. Rejects a surrogate pair encoded as two halves, which is not canonical. */
export function readWtf8(bytes: Uint8Array, from: number, to: number): string {
  try {
    return readUtf8(bytes, from, to)
  } catch {
    // Retry with `readCut`, which accepts lone surrogates but rejects any other invalid UTF-8.
    return readCut(bytes, from, to)
  }
}

/** Decodes a string that contains lone surrogates. Throws on any other invalid UTF-8. */
function readCut(bytes: Uint8Array, from: number, to: number): string {
  let text = ''
  let start = from
  let before = 0
  for (let i = from; i + 2 < to; i += 1) {
    const second = bytes[i + 1] as number
    const third = bytes[i + 2] as number
    if (bytes[i] !== 0xed || second < 0xa0 || second > 0xbf || third < 0x80 || third > 0xbf) continue
    const unit = 0xd000 | ((second & 63) << 6) | (third & 63)
    // Reject a surrogate pair written as two lone surrogates: it must be encoded as one code point.
    if (i === start && unit >= 0xdc00 && before >= 0xd800 && before < 0xdc00) {
      refuse('CORE_DECODE_INVALID', explain('invalid WTF-8'))
    }
    text += readUtf8(bytes, start, i) + String.fromCharCode(unit)
    before = unit
    start = i + 3
    i += 2
  }
  return text + readUtf8(bytes, start, to)
}

/** The number of code units per `String.fromCharCode` call, because engines limit the argument count. */
const UNITS_PER_CALL = 8192
/** The minimum length at which `TextDecoder` is faster. */
const UNITS_DECODED_MIN = 256
/** Turns lone surrogates into U+FFFD. Typed arrays are little-endian on all supported machines. */
const units16 = new platform.TextDecoder('utf-16le', { ignoreBOM: true })

/** Converts UTF-16 code units to a string, preserving lone surrogates. */
export function textOfUnits(units: Uint16Array, from: number, to: number): string {
  if (to - from === 1) return String.fromCharCode(units[from] as number)
  if (to - from >= UNITS_DECODED_MIN) {
    const text = units16.decode(units.subarray(from, to))
    if (!text.includes('\ufffd')) return text
  }
  let text = ''
  for (let at = from; at < to; at += UNITS_PER_CALL) {
    // Use `apply`, because spread syntax would step an iterator for every code unit.
    text += String.fromCharCode.apply(
      null,
      units.subarray(at, Math.min(to, at + UNITS_PER_CALL)) as unknown as number[],
    )
  }
  return text
}
