/** Failures of the storage, as the application sees them. */
import { CoreError } from '@joinery/core'
import { ClientError, type ClientErrorCode } from '@joinery/http-client/common'
import { StoreError } from '@joinery/sync/internal/device'

const codes: Readonly<Record<string, ClientErrorCode>> = {
  STORE_FULL: 'CLIENT_STORAGE_FULL',
  STORE_LOCKED: 'CLIENT_STORAGE_LOCKED',
  STORE_FORMAT: 'CLIENT_STORAGE_DAMAGED',
  STORE_DAMAGED: 'CLIENT_STORAGE_DAMAGED',
}

export function storageError(cause: unknown): ClientError {
  if (cause instanceof ClientError) return cause
  const reason = cause instanceof Error ? cause.message : String(cause)
  // What was read and is no document was damaged, not the medium.
  const damaged = cause instanceof CoreError ? 'CLIENT_STORAGE_DAMAGED' : undefined
  const code = damaged ?? codes[storeCode(cause) ?? ''] ?? 'CLIENT_STORAGE'
  return new ClientError(code, `the storage failed: ${reason}`, { cause })
}

/** The code of a store's refusal. */
export function storeCode(error: unknown): string | undefined {
  return error instanceof StoreError ? error.code : undefined
}
