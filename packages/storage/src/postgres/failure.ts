import type { StoreError, StoreErrorCode } from '@joinery/sync'
import { toStoreError } from '../common/failure.ts'

/** Maps SQLSTATE codes to store error codes. The default is `STORE_IO`. */
const codes: ReadonlyMap<string, StoreErrorCode> = new Map([
  // lock_not_available: another process's transaction took too long.
  ['55P03', 'STORE_BUSY'],
  // unique_violation: an import used another document's log position. No other write can cause this.
  ['23505', 'STORE_CONFLICT'],
])

export function storeFailure(error: unknown, doing: string): StoreError {
  return toStoreError(error, doing, codes.get(stateOf(error) ?? ''))
}

/** Returns the five-character SQLSTATE code, or undefined if the error did not come from the server. */
export function stateOf(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error) || !('severity' in error)) return undefined
  return typeof error.code === 'string' ? error.code : undefined
}

/** Returns whether a statement failed only because its transaction was already aborted. */
export function isAftermath(error: unknown): boolean {
  return stateOf(error) === '25P02'
}

/** Returns whether a commit was refused because a head had changed since it was read. */
export function isOutdated(error: unknown): boolean {
  return stateOf(error) === '40001'
}

/** Returns whether PostgreSQL rejected a statement but the connection is still usable. */
export function isRefusedStatement(error: unknown): boolean {
  const state = stateOf(error)
  // Class 57 covers shutdown and session termination, and class 08 connection errors.
  return state !== undefined && !state.startsWith('57') && !state.startsWith('08')
}
