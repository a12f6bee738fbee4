import { refuse } from './errors.ts'
import { explain } from './platform/platform.ts'

/** Throws `CORE_DECODE_INVALID` for invalid base64. Padding is optional. */
export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  try {
    return Uint8Array.fromBase64(text)
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    return refuse('CORE_DECODE_INVALID', explain('invalid base64'))
  }
}
