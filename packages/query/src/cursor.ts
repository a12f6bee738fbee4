/** A cursor identifies the last entry of a page, not an offset, so concurrent changes do not shift the next page. */
import { decodeUtf8, encodeUtf8 } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { fnv1a } from '@joinery/core/internal'
import type { EntryPlace } from './entry.ts'
import { QueryError } from './errors.ts'

/** Encodes a sort position as a cursor that is valid only for `request`. */
export function writeCursor({ key, id }: EntryPlace, request: string): string {
  return encodeUtf8(JSON.stringify([markOf(request), key, id])).toBase64()
}

/** Throws `QUERY_CURSOR_INVALID`. */
export function readCursor(text: string, request: string): EntryPlace {
  const [mark, key, id] = parsed(text)
  const isKey = key === null || typeof key === 'number' || typeof key === 'string'
  if (!isKey || typeof id !== 'string') refuse('expected a cursor from a previous page of results')
  if (mark !== markOf(request)) refuse('it belongs to another query or order')
  return { key, id, table: '' }
}

function parsed(text: string): readonly unknown[] {
  try {
    const value: unknown = JSON.parse(decodeUtf8(fromBase64(text)))
    return Array.isArray(value) ? value : []
  } catch {
    // An empty array makes the caller reject the cursor as invalid.
    return []
  }
}

/** Returns a request's FNV-1a checksum. It need not be secure: a forged cursor can only select another page. */
function markOf(request: string): number {
  return fnv1a(request)
}

function refuse(detail: string): never {
  throw new QueryError('QUERY_CURSOR_INVALID', `the cursor is invalid: ${detail}`)
}
