/** A cursor holds the last entry of a page, not an offset, so additions and removals do not shift the next page. */
import { hash } from 'node:crypto'
import type { EntryPlace } from '@joinery/query'
import { CatalogError } from '../errors.ts'
import { type EntryKey, isKind, type Kind } from '../model/kinds.ts'

export interface Place extends EntryKey {
  /** The sort key, or null if the entry does not have the sort field. */
  readonly key: EntryPlace['key']
}

/** The parameters that a cursor is valid for. */
interface Request {
  readonly kind?: Kind | undefined
  readonly q?: string | undefined
  readonly sort?: string | undefined
  readonly natural?: boolean | undefined
}

export function writeCursor({ key, kind, id }: Place, request: Request): string {
  return Buffer.from(JSON.stringify([markOf(request), key, kind, id])).toString('base64url')
}

/** Throws `CATALOG_CURSOR_INVALID`. */
export function readCursor(text: string, request: Request): Place {
  const [mark, key, kind, id] = parsed(text)
  const isKey = key === null || typeof key === 'number' || typeof key === 'string'
  if (!isKey || typeof kind !== 'string' || !isKind(kind) || typeof id !== 'string')
    refuse('it was not returned by this endpoint')
  if (mark !== markOf(request)) refuse('it belongs to a request with a different type, query or order')
  return { key, kind, id }
}

function parsed(text: string): readonly unknown[] {
  try {
    const value: unknown = JSON.parse(Buffer.from(text, 'base64url').toString())
    return Array.isArray(value) ? value : []
  } catch {
    // The cursor is malformed. Return an empty array, which the caller rejects.
    return []
  }
}

function markOf({ kind, q = '', sort = '', natural = false }: Request): string {
  return hash('sha256', JSON.stringify([kind ?? '', q, sort, ...(natural ? ['natural'] : [])]), 'base64url').slice(0, 8)
}

function refuse(detail: string): never {
  throw new CatalogError('CATALOG_CURSOR_INVALID', `the cursor is invalid: ${detail}`)
}
