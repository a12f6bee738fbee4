import { refuse } from '@joinery/http-client/common'
import type { BrowserStorageOptions } from '../browser/browser-storage.ts'
import { LiveClient } from '../client/live-client.ts'
import type { Client, ClientOptions } from '../client/types.ts'
import { LoadingBackend } from './loading-backend.ts'

/** The storage configuration returned by `browserStorage` from `@joinery/client/lazy`. */
export interface LazyStorage {
  /** The options with which the storage is opened once its code has loaded. */
  readonly options: BrowserStorageOptions
}

/** Options of the lazy `createClient`. Only `storage` differs from those of the regular client. */
export interface LazyClientOptions extends Omit<ClientOptions, 'storage'> {
  /** The result of `browserStorage` from `@joinery/client/lazy`. */
  readonly storage: LazyStorage
}

/** Like `browserStorage` from `@joinery/client/browser`, but for this module's `createClient`. */
export function browserStorage(options: BrowserStorageOptions): LazyStorage {
  // Only the non-lazy `createClient` calls `open`, which means that the imports were mixed up.
  const storage = { options, open: mixedImports }
  return storage
}

/**
 * Creates a client and starts loading the rest of its code. Throws `CLIENT_ARGUMENT`. If that code fails to load,
 * `status.lastError` is `CLIENT_OFFLINE` and edits are kept in `localStorage`.
 */
export function createClient({ storage, ...options }: LazyClientOptions): Client {
  const place = storage?.options ?? mixedImports()
  return new LiveClient(options, place.name, (client) => new LoadingBackend(options, place, client)).facade
}

function mixedImports(): never {
  return refuse('CLIENT_ARGUMENT', 'import both createClient and browserStorage from joinery/client/lazy')
}
