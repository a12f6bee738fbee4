/** Reads records from a file in any supported format: JSON Lines, a JSON array, pretty-printed JSON or CSV. */
import { createReadStream } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { UsageError } from '../failures/failure.ts'
import { jsonRecords } from './json-records.ts'
import type { FileRecord, RecordShape } from './record.ts'
import { tableRecords } from './table-records.ts'

const STDIN = '-'
/** Maximum file size. The whole file is read and validated before any write, so it must fit in one string. */
const BYTES_MAX = 500_000_000

/** Magic numbers of file formats that users pass by mistake. */
const otherFormats: readonly (readonly [string, string])[] = [
  ['504b0304', 'a workbook or another ZIP file'],
  ['d0cf11e0', 'a workbook'],
]

/**
 * Reads records from a file or standard input. The result can be iterated repeatedly. For invalid input, this function
 * or the iteration throws a `UsageError` with the line number.
 */
export async function readRecords(path: string, shape: RecordShape): Promise<Iterable<FileRecord>> {
  const text = textOf(path, decompressed(path, await bytesOf(path)))
  if (text.trim() === '') return []
  return /^\s*[[{]/.test(text) ? jsonRecords(text, shape) : tableRecords(text, shape)
}

async function bytesOf(path: string): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  try {
    for await (const chunk of (path === STDIN ? process.stdin : createReadStream(path)) as AsyncIterable<Uint8Array>) {
      bytes += chunk.byteLength
      if (bytes > BYTES_MAX) break
      chunks.push(chunk)
    }
  } catch (error) {
    const { message } = error as Error
    throw new UsageError(`cannot read ${path}: ${message}`, 'Specify a readable file, or - for standard input.')
  }
  if (bytes <= BYTES_MAX) return Buffer.concat(chunks)
  throw tooLarge(path)
}

const tooLarge = (path: string): UsageError =>
  new UsageError(`${nameOf(path)} is larger than ${BYTES_MAX} bytes`, 'Split it into several files.')

function decompressed(path: string, bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes
  try {
    return gunzipSync(bytes, { maxOutputLength: BYTES_MAX })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(path)
    throw new UsageError(`${nameOf(path)} is a damaged gzip file`, 'Copy or compress the file again.')
  }
}

function nameOf(path: string): string {
  return path === STDIN ? 'the standard input' : path
}

function textOf(path: string, bytes: Uint8Array): string {
  const start = Buffer.from(bytes.subarray(0, 4)).toString('hex')
  const other = otherFormats.find(([magic]) => start.startsWith(magic))
  if (other !== undefined)
    throw new UsageError(`${nameOf(path)} is ${other[1]}, which is not supported`, 'Save the sheet as CSV.')
  try {
    // Excel writes UTF-16, always with a byte order mark.
    return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes)
  } catch (error) {
    if (!(error instanceof TypeError)) throw error
    throw new UsageError(
      `${nameOf(path)} is not UTF-8 (it may be Windows-1252)`,
      'Nothing was written. In Excel, save the file as "CSV UTF-8"; otherwise use iconv -f windows-1252 -t utf-8 FILE.',
    )
  }
}
