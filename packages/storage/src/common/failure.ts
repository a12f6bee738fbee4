import type { DocumentKey, StoreErrorCode } from '@joinery/sync'
import { DamagedRecordError, StoreError } from '@joinery/sync/internal/store'

/** Wraps a driver or file system error in a `StoreError`. An existing `StoreError` is returned unchanged. */
export function toStoreError(
  error: unknown,
  doing: string,
  code: StoreErrorCode = 'STORE_IO',
  Refusal: typeof StoreError = StoreError,
): StoreError {
  if (error instanceof StoreError) return error
  const message = error instanceof Error ? error.message || error.name : String(error)
  return new Refusal(code, `${doing}: ${message}`, { cause: error })
}

export function damaged(type: 'head' | 'change' | 'snapshot' | 'tombstone', key: DocumentKey): DamagedRecordError {
  return new DamagedRecordError({ type, tenant: key.tenant, id: key.id })
}
