/** Base64 encoding that needs neither `btoa` nor `Buffer`. */
import { BASE64, sixBits } from './codec/six-bits.ts'
import { refuse } from './errors.ts'

export function toBase64(bytes: Uint8Array): string {
  const text = sixBits(bytes, BASE64)
  return text.slice(0, Math.ceil((bytes.length * 4) / 3)).padEnd(text.length, '=')
}

/** Throws `CORE_DECODE_INVALID` for invalid base64. Padding is optional. */
export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  const digits = text.replace(/={1,2}$/, '')
  const bytes = new Uint8Array((digits.length * 3) >> 2)
  let bits = 0
  let length = 0
  for (let i = 0; i < digits.length; i += 1) {
    const digit = BASE64.indexOf(digits[i] as string)
    if (digit < 0) refuse('CORE_DECODE_INVALID', `invalid base64 at index ${i}`)
    bits = (bits << 6) | digit
    const rest = i % 4
    if (rest > 0) {
      bytes[length] = bits >> (6 - 2 * rest)
      length += 1
    }
  }
  return bytes
}
