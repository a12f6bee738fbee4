import { StoreError, type StoreErrorCode } from '@joinery/sync'
import { toStoreError } from '../common/failure.ts'

/** Maps SQLSTATE codes to store error codes. The default is `STORE_IO`. */
const codes: ReadonlyMap<string, StoreErrorCode> = new Map([
  // lock_not_available: another process's transaction took too long.
  ['55P03', 'STORE_BUSY'],
  // unique_violation: an import used another document's log position. No other write can cause this.
  ['23505', 'STORE_CONFLICT'],
])

/** read_only_sql_transaction. A session keeps this default until it ends, even if the database becomes writable. */
const READ_ONLY = '25006'

const ADVICE = {
  connection:
    'Check that PostgreSQL is running and has free space, and check the address, the password and the privileges of the user.',
  readOnly:
    'Make the database writable; a managed service may have made it read-only because it is full. joinery backup, export and verify work meanwhile.',
  tls: "Remote hosts need TLS with a trusted certificate by default. Name the database's certificate authority with sslrootcert=FILE in the address, or choose another sslmode.",
}

export function storeFailure(error: unknown, doing: string): StoreError {
  const failure = toStoreError(error, doing, codes.get(stateOf(error) ?? ''))
  if (failure === error || failure.code !== 'STORE_IO') return failure
  if (stateOf(error) === READ_ONLY) return Object.assign(failure, { advice: ADVICE.readOnly })
  return Object.assign(failure, { advice: /certificate|SSL/.test(failure.message) ? ADVICE.tls : ADVICE.connection })
}

/** Returns whether another process has fenced this one off, or the database was replaced. Both are permanent. */
export function isLocked(error: unknown): error is StoreError {
  return error instanceof StoreError && error.code === 'STORE_LOCKED'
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
  return state !== undefined && state !== READ_ONLY && !state.startsWith('57') && !state.startsWith('08')
}
