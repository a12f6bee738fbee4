import { refuse } from '../errors.ts'
import { platform } from './text-coders.ts'

/** Decodes a text file, without its byte order mark. Throws `CORE_VALUE_INVALID` if it is not UTF-8. */
export function decodeText(bytes: Uint8Array): string {
  try {
    return new platform.TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch (error) {
    if (!(error instanceof TypeError)) throw error
    return refuse('CORE_VALUE_INVALID', 'the file is not UTF-8: save it as UTF-8')
  }
}
