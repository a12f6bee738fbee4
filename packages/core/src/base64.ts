/** Base64, with the engine's error for invalid input. */
import { refuse } from './errors.ts'

export function toBase64(bytes: Uint8Array): string {
  return bytes.toBase64()
}

/** Throws `CORE_DECODE_INVALID` for invalid base64. Padding is optional. */
export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  try {
    return Uint8Array.fromBase64(text)
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    return refuse('CORE_DECODE_INVALID', 'invalid base64')
  }
}
