import { refuse } from '@joinery/http-client/common'
import type { BrowserStorageOptions } from '../browser/browser-storage.ts'
import type { Client, ClientOptions } from '../client-types.ts'
import { LiveClient } from '../live-client.ts'
import { LoadingBackend } from './loading-backend.ts'

/** Made by `browserStorage` of `@joinery/client/lazy`. */
export interface LazyStorage {
  readonly options: BrowserStorageOptions
}

export interface LazyClientOptions extends Omit<ClientOptions, 'storage'> {
  readonly storage: LazyStorage
}

/** The same storage as `browserStorage` of `@joinery/client/browser`, for `createClient` of this module. */
export function browserStorage(options: BrowserStorageOptions): LazyStorage {
  // Only the other `createClient` opens it.
  const storage = { options, open: mixedImports }
  return storage
}

/**
 * Makes a client, and starts to load the rest of its code. Throws `CLIENT_ARGUMENT`. If that code cannot be loaded,
 * `status.lastError` is `CLIENT_OFFLINE`, and edits wait in `localStorage`.
 */
export function createClient({ storage, ...options }: LazyClientOptions): Client {
  const place = storage?.options ?? mixedImports()
  return new LiveClient(options, place.name, (client) => new LoadingBackend(options, place, client)).facade
}

function mixedImports(): never {
  return refuse('CLIENT_ARGUMENT', 'import both createClient and browserStorage from joinery/client/lazy')
}
