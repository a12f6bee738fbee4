import type { StoreErrorCode } from '@joinery/sync'
import { DamagedStoreError, StoreError } from '@joinery/sync/internal/store'
import { toStoreError } from '../common/failure.ts'

/** SQLITE_BUSY and SQLITE_CORRUPT. */
const BUSY = 5
const CORRUPT = 11

/** Maps SQLite's primary result codes to store error codes. The default is `STORE_IO`. */
const codes: ReadonlyMap<number, StoreErrorCode> = new Map([
  // SQLITE_BUSY and SQLITE_LOCKED: another process or connection holds the file's lock.
  [BUSY, 'STORE_LOCKED'],
  [6, 'STORE_LOCKED'],
  // SQLITE_FULL. SQLite has already rolled back.
  [13, 'STORE_FULL'],
  // SQLITE_NOTADB.
  [26, 'STORE_FORMAT'],
])

export function storeFailure(error: unknown, doing: string): StoreError {
  // The low byte of an extended result code is the primary code.
  const result = resultCode(error) & 0xff
  return toStoreError(error, doing, codes.get(result), result === CORRUPT ? DamagedStoreError : StoreError)
}

/** Matches SQLITE_ERROR, which here means that a statement does not match the existing tables. */
export function isWrongSchema(error: unknown): boolean {
  return (resultCode(error) & 0xff) === 1
}

/** Matches SQLITE_NOTADB: the file is not a database. */
export function isNoDatabase(error: unknown): boolean {
  return (resultCode(error) & 0xff) === 26
}

/** Matches errors caused by corrupt file content: SQLITE_CORRUPT, SQLITE_TOOBIG or SQLITE_NOTADB. */
export function isUnreadable(error: unknown): boolean {
  return [CORRUPT, 18, 26].includes(resultCode(error) & 0xff)
}

/** Matches SQLITE_CONSTRAINT and SQLITE_MISMATCH: a row violates a constraint or has the wrong type. */
export function isRefusedRow(error: unknown): boolean {
  return [19, 20].includes(resultCode(error) & 0xff)
}

function resultCode(error: unknown): number {
  if (typeof error !== 'object' || error === null) return 0
  if ('errcode' in error && typeof error.errcode === 'number') return error.errcode
  // Errors from `exec()` in Deno have only a message, as have some errors of other drivers.
  const { message } = error as Partial<Error>
  if (message === 'database is locked') return BUSY
  return message === 'database disk image is malformed' ? CORRUPT : 0
}

export function damaged(what: string): DamagedStoreError {
  return new DamagedStoreError('STORE_FORMAT', `the store is damaged: ${what}`)
}

/** A failed flush may have lost data, and a retry could falsely report success, so the failure is permanent. */
export function flushFailure(file: string, cause: unknown): StoreError {
  return new StoreError('STORE_IO', `${file} could not be flushed; reopen the store`, { cause })
}
