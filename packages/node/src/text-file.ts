/** Decodes text files in UTF-8 or UTF-16, with or without a byte order mark. */
import { isUtf8 } from 'node:buffer'

const LINE_FEED = 0x0a

/** The bytes are not valid UTF-8 or UTF-16. */
export class EncodingError extends Error {
  override readonly name = 'EncodingError'
}

/** Decodes UTF-8 or UTF-16. Throws `EncodingError`, with the line and column for invalid UTF-8. */
export function decodeText(bytes: Uint8Array): string {
  const encoding = utf16Of(bytes)
  if (encoding !== undefined) return decodeUtf16(bytes, encoding)
  if (!isUtf8(bytes)) throw new EncodingError(misfit(bytes))
  return new TextDecoder().decode(bytes)
}

/**
 * Decodes a secret or certificate. UTF-16 is recognized only by its byte order mark, because guessing could change the
 * value of an existing binary secret. Throws `EncodingError` for invalid UTF-16.
 */
export function secretText(bytes: Buffer): string {
  const [first, second] = bytes
  const isUtf16 = (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff)
  return isUtf16 ? decodeText(bytes) : bytes.toString('utf8').replace(/^\ufeff/, '')
}

/** Detects UTF-16 by its byte order mark (as PowerShell writes it) or by a zero byte in the first character. */
function utf16Of([first, second]: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le'
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== undefined && second !== 0)) return 'utf-16be'
  return undefined
}

function decodeUtf16(bytes: Uint8Array, encoding: string): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch (cause) {
    throw new EncodingError('the file looks like UTF-16 but cannot be decoded: save it as UTF-8', { cause })
  }
}

/** Describes the position of the first invalid UTF-8 byte. Other encodings cannot be detected reliably. */
function misfit(bytes: Uint8Array): string {
  let from = 0
  for (let line = 1; ; line += 1) {
    const found = bytes.indexOf(LINE_FEED, from)
    const end = found < 0 ? bytes.length : found
    const text = bytes.subarray(from, end)
    if (!isUtf8(text)) {
      const column = new TextDecoder().decode(text).indexOf('\ufffd') + 1
      return `line ${line}, column ${column} is not UTF-8 (it may be Latin-1 or Windows-1252): save the file as UTF-8`
    }
    from = end + 1
  }
}
