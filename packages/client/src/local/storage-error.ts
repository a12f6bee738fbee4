/** Handles storage failures. */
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
  // A `CoreError` means that the read succeeded but the data is corrupt.
  const damaged = cause instanceof CoreError ? 'CLIENT_STORAGE_DAMAGED' : undefined
  const code = damaged ?? codes[storeCode(cause) ?? ''] ?? 'CLIENT_STORAGE'
  return new ClientError(code, `storage failed: ${reason}`, { cause })
}

/** Returns the code of a `StoreError`, or undefined for other errors. */
export function storeCode(error: unknown): string | undefined {
  return error instanceof StoreError ? error.code : undefined
}

/** Returns the storage, or undefined if there is none or it cannot be opened. Never rejects. */
export function usableStorage<S>(context: { storage(): Promise<S> }): Promise<S | undefined> {
  return context.storage().catch(() => {
    // `client.status` has the error.
    return undefined
  })
}
