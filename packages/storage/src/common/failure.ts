import type { StoreErrorCode } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'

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
