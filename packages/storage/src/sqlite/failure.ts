import { DamagedStoreError, StoreError, type StoreErrorCode } from '@joinery/sync'
import { toStoreError } from '../common/failure.ts'

/** Primary result codes of SQLite that mean something else than a failing medium. */
const codes: ReadonlyMap<number, StoreErrorCode> = new Map([
  // SQLITE_BUSY and SQLITE_LOCKED: the store waits for no lock, so another owner holds the file.
  [5, 'STORE_LOCKED'],
  [6, 'STORE_LOCKED'],
  // SQLITE_FULL. It has rolled back by then.
  [13, 'STORE_FULL'],
  // SQLITE_NOTADB.
  [26, 'STORE_FORMAT'],
])

/** SQLITE_CORRUPT. */
const CORRUPT = 11

export function storeFailure(error: unknown, doing: string): StoreError {
  // The low byte is the primary code, the rest tells variants apart.
  const result = resultCode(error) & 0xff
  return toStoreError(error, doing, codes.get(result), result === CORRUPT ? DamagedStoreError : StoreError)
}

/** SQLITE_ERROR: a statement does not fit the tables that are there. */
export function isWrongSchema(error: unknown): boolean {
  return (resultCode(error) & 0xff) === 1
}

/** SQLITE_NOTADB. */
export function isNoDatabase(error: unknown): boolean {
  return (resultCode(error) & 0xff) === 26
}

/** The content of the file has made a read fail: SQLITE_CORRUPT, SQLITE_TOOBIG or SQLITE_NOTADB. */
export function isUnreadable(error: unknown): boolean {
  return [CORRUPT, 18, 26].includes(resultCode(error) & 0xff)
}

/** SQLITE_CONSTRAINT or SQLITE_MISMATCH. */
export function isRefusedRow(error: unknown): boolean {
  return [19, 20].includes(resultCode(error) & 0xff)
}

function resultCode(error: unknown): number {
  if (typeof error !== 'object' || error === null) return 0
  if ('errcode' in error && typeof error.errcode === 'number') return error.errcode
  // `all` of `@photostructure/sqlite` throws only the text of the code.
  return 'message' in error && error.message === 'database disk image is malformed' ? CORRUPT : 0
}
