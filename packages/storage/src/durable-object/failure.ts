import type { StoreError, StoreErrorCode } from '@joinery/sync'
import { toStoreError } from '../common/failure.ts'

/** Refuses a write that has already changed rows. Unlike a `StoreError`, it rolls the transaction back. */
export class LateRefusal extends Error {
  declare readonly cause: StoreError
}

/** The runtime's errors have only a message. The default code is `STORE_IO`. */
const codes: readonly (readonly [RegExp, StoreErrorCode])[] = [
  [/SQLITE_FULL/, 'STORE_FULL'],
  [/SQLITE_TOOBIG|SQL is not enabled|not backed by SQLite/, 'STORE_ARGUMENT'],
  [/no such (table|column)|already exists/, 'STORE_FORMAT'],
]

export function storeFailure(error: unknown, doing: string): StoreError {
  if (error instanceof LateRefusal) return error.cause
  return toStoreError(error, doing, codes.find(([pattern]) => pattern.test(String(error)))?.[1])
}
