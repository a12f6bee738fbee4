/** An alias of the client with browser storage. For small pages, see `@joinery/client/lite`. */
import { refuse } from '@joinery/http-client/common'
import { browserStorage as openStorage } from './browser/browser-storage.ts'
import type { BrowserStorageOptions } from './browser/page-storage.ts'
import type { Client } from './client/types.ts'
import type { ClientOptions } from './connection/client-options.ts'
import { createClient as create } from './full/client.ts'

export { deviceId } from './browser/device-id.ts'
export { bindText } from './browser/text-binding.ts'
export type { BrowserStorageOptions }

/** The storage configuration returned by `browserStorage` from `@joinery/client/lazy`. */
export interface LazyStorage {
  /** The options with which the client opens the storage. */
  readonly options: BrowserStorageOptions
}

/** Options of the lazy `createClient`. Only `storage` differs from those of the regular client. */
export interface LazyClientOptions extends Omit<ClientOptions, 'storage'> {
  /** The result of `browserStorage` from `@joinery/client/lazy`. */
  readonly storage: LazyStorage
}

/** Like `browserStorage` from `@joinery/client/browser`, but for this module's `createClient`. */
export function browserStorage(options: BrowserStorageOptions): LazyStorage {
  // Only the regular `createClient` calls `open`, which means that the imports were mixed up.
  const storage = { options, open: mixedImports }
  return storage
}

/** Creates a client, like `createClient` from `@joinery/client`. Throws `CLIENT_ARGUMENT`. */
export function createClient({ storage, ...options }: LazyClientOptions): Client {
  return create({ ...options, storage: openStorage(storage?.options ?? mixedImports()) })
}

function mixedImports(): never {
  return refuse('CLIENT_ARGUMENT', 'import both createClient and browserStorage from joinery/client/lazy')
}
