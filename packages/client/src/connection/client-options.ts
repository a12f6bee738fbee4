/** The options of a client: which server it connects to, as whom, and what it uses of the platform. */
import type { Fetch, Host } from '@joinery/http-client/common'
import type { Packer, Store } from '@joinery/sync'
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { LiveLimits } from '../common/limits.ts'
import type { StorageProvider } from '../local/storage-provider.ts'

/**
 * Returns an API key or token. Called again before a token expires, and when the server rejects the last one. Documents
 * and unsent edits are kept per user: given another user's token, the client switches to that user's data.
 */
export type AskKey = () => string | Promise<string>

/** Options of `createClient`. */
export interface ClientOptions {
  /** The server's address, without `/v1`. Default: the origin of the page, and elsewhere `http://localhost:8080`. */
  readonly url?: string
  /** The tenant whose documents the client accesses. Tenants share no documents. */
  readonly tenant: string
  /**
   * This device's id, unique within the tenant: 1 to 128 bytes of text. Use one id per storage. Default: the id that
   * the storage was last used with, or else a random one.
   */
  readonly nodeId?: string
  /** An API key or token, or a function that returns a current one. Omit it if the server requires no credentials. */
  readonly auth?: string | AskKey
  /**
   * Restricts the client to one user id, such as the `sub` claim of their tokens. With another user's credentials, the
   * client stays offline with `CLIENT_UNAUTHENTICATED` and its requests are refused. If omitted, the client switches to
   * whoever signs in, and keeps each user's stored documents apart.
   */
  readonly user?: string | undefined
  /**
   * Stores documents, unsent edits and unsent files on this device, and is closed with the client. The default in a
   * browser is IndexedDB, under the name of the tenant. Elsewhere it is `'memory'`, which ends with the client.
   */
  readonly storage?: Store | Promise<Store> | StorageProvider | 'memory'
  /** Opens a WebSocket. Required if there is no global `WebSocket`. */
  readonly openSocket?: OpenConnection
  /**
   * Compresses documents in transit. Pass `compression` from `@joinery/client/node`, or a `Packer` (`@joinery/sync`)
   * that wraps a synchronous library. Chromium-based browsers and Firefox already compress WebSocket traffic.
   */
  readonly compression?: Packer
  /** Sends all HTTP requests, including those of `joinery/client/fallback`. Default: the global `fetch`. */
  readonly fetch?: Fetch
  /** A secure random source. Required if `crypto.getRandomValues` is missing, as in React Native. */
  readonly randomBytes?: ((count: number) => Uint8Array) | undefined
  /** Clock, timers and randomness. */
  readonly host?: Host
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<LiveLimits>
}

/** The options once the platform's defaults are filled in. */
export interface ResolvedOptions extends Omit<ClientOptions, 'storage'> {
  readonly url: string
  /** Undefined for memory. */
  readonly storage: Exclude<ClientOptions['storage'], 'memory'>
}

/** Opens the client's connection to the server: a WebSocket, or something that behaves like one. */
export interface OpenConnection extends OpenWebSocket {
  /** For connections over HTTP: returns a version of this function that sends its requests with the given `fetch`. */
  readonly withFetch?: (fetch: Fetch) => OpenWebSocket
}
