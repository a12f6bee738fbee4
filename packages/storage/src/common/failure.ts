import type { StoreErrorCode } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'

/** The refusal that a failure of a driver or of the file system amounts to. A refusal passes unchanged. */
export function toStoreError(
  error: unknown,
  doing: string,
  code: StoreErrorCode = 'STORE_IO',
  Refusal: typeof StoreError = StoreError,
): StoreError {
  if (error instanceof StoreError) return error
  const message = error instanceof Error ? error.message : String(error)
  return new Refusal(code, `${doing}: ${message}`, { cause: error })
}
