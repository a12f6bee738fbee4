import { DamagedStoreError, StoreError, type StoreErrorCode } from '@joinery/sync'
import { toStoreError } from '../common/failure.ts'

/** Maps `classic-level` error codes to store error codes. The default is `STORE_IO`. */
const codes: ReadonlyMap<unknown, StoreErrorCode> = new Map([['LEVEL_LOCKED', 'STORE_LOCKED']])

/** Matches the operating system's disk-full messages, which LevelDB passes through. */
const noRoom = /No space left on device|Disk quota exceeded/

export function storeFailure(error: unknown, doing: string): StoreError {
  // Unwrap the error, because the driver reports the reason for a failed open in `cause`.
  const inner =
    !(error instanceof StoreError) && error instanceof Error && error.cause instanceof Error ? error.cause : error
  if (codeOf(inner) === 'LEVEL_CORRUPTION') return toStoreError(inner, doing, 'STORE_IO', DamagedStoreError)
  return toStoreError(inner, doing, noRoom.test(String(inner)) ? 'STORE_FULL' : codes.get(codeOf(inner)))
}

function codeOf(error: unknown): unknown {
  return typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined
}
