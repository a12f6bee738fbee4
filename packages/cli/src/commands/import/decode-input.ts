/** Unwraps the forms in which binary documents are saved: gzip, base64 and hexadecimal. */
import { gunzipSync } from 'node:zlib'
import { ImportError } from '@joinery/import'

const INPUT_MIB_MAX = 64
const INPUT_BYTES_MAX = INPUT_MIB_MAX * 2 ** 20

export const unreadable = (message: string): ImportError => new ImportError('IMPORT_UNREADABLE', message)

export function requireSize(bytes: number): void {
  if (bytes > INPUT_BYTES_MAX) throw unreadable(`the data is larger than ${INPUT_MIB_MAX} MiB`)
}

export function decodeInput(stored: Buffer): Uint8Array {
  requireSize(stored.length)
  const bytes = stored.toString('hex', 0, 3) === '1f8b08' ? gunzip(stored) : stored
  // Documents of both libraries contain control characters, so none is mistaken for text.
  if (bytes.some((byte) => byte < 9)) return bytes
  const text = bytes.toString().replace(/\s/g, '')
  if (text === '') throw unreadable('the data is empty')
  const digits = text.replace(/^[\\0]x/, '')
  if (!/[^\da-f]/i.test(digits) && digits.length % 2 === 0) return Buffer.from(digits, 'hex')
  if (!/[^\w+/-]/.test(text.replace(/==?$/, ''))) return Buffer.from(text, 'base64')
  throw unreadable(`expected a binary document, base64 or hexadecimal, got ${/^[[{"]/.test(text) ? 'JSON' : 'text'}`)
}

function gunzip(bytes: Buffer): Buffer {
  try {
    return gunzipSync(bytes, { maxOutputLength: INPUT_BYTES_MAX })
  } catch (error) {
    throw unreadable(`cannot decompress the data: ${(error as Error).message}`)
  }
}
