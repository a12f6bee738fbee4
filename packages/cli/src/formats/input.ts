/** Reads the files that the command line names. */
import { constants, isUtf8 } from 'node:buffer'
import { readFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { CoreError, type JsonValue } from '@joinery/core'
import { UsageError } from '../failure.ts'
import { printable } from '../printable.ts'

/** Reads a file, or standard input for `-`. It may be compressed with gzip. */
export async function readInput(path: string): Promise<Uint8Array> {
  const maxOutputLength = constants.MAX_STRING_LENGTH
  try {
    const bytes = await (path === '-' ? buffer(process.stdin) : readFile(path))
    if (bytes.length > maxOutputLength) throw new RangeError(`it exceeds ${maxOutputLength} bytes`)
    return bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes, { maxOutputLength }) : bytes
  } catch (error) {
    throw unreadable(path, error)
  }
}

export function utf8Text(bytes: Uint8Array): string {
  if (!isUtf8(bytes)) throw new CoreError('CORE_VALUE_INVALID', 'the file is not valid UTF-8')
  return new TextDecoder().decode(bytes)
}

/** Reads a context or a frame, whose shape the library validates. */
export async function readJson(path: string): Promise<Record<string, JsonValue>> {
  const bytes = await readInput(path)
  try {
    return JSON.parse(utf8Text(bytes))
  } catch (error) {
    throw unreadable(path, error)
  }
}

function unreadable(path: string, error: unknown): UsageError {
  return new UsageError(printable(`cannot read ${path}: ${(error as Error).message}`), 'Check the path and the file.')
}
