import type { StorageProvider } from '../local/storage-provider.ts'
import { followEarlier } from './earlier/follow.ts'
import { type BrowserStorageOptions, storageWith } from './page-storage.ts'
import { pageWriteAhead } from './page-write-ahead.ts'

/**
 * Stores documents in IndexedDB, with one client per tab. All tabs share the storage, and each has its own connection.
 * The data of Joinery 0.3 and earlier is imported, by code that is loaded only if there is any.
 *
 * If the browser denies storage, documents are kept in memory, as reported by `client.status.storage`. Without Web
 * Locks only one tab works; documents in other tabs fail with `CLIENT_STORAGE_LOCKED`.
 */
export function browserStorage(options: BrowserStorageOptions): StorageProvider {
  return storageWith(options, { upgrade: followEarlier, writeAhead: pageWriteAhead })
}
