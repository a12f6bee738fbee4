import type { StoreError, StoreErrorCode } from '@joinery/sync'
import { toStoreError } from '../common/failure.ts'

/** Maps `DOMException` names to store error codes. All other exceptions become `STORE_IO`. */
const codes: Readonly<Record<string, StoreErrorCode>> = {
  QuotaExceededError: 'STORE_FULL',
  // The database has a newer format than this release supports.
  VersionError: 'STORE_FORMAT',
}

export function storeFailure(error: unknown, doing: string): StoreError {
  return toStoreError(error, doing, codes[(error as Error | null)?.name ?? ''])
}
