/** The public types of the client. */
import type { FieldSpecs, Schema } from '@joinery/core'
import type { ClientError, Fetch, Host } from '@joinery/http-client/common'
import type { Packer, Store } from '@joinery/sync'
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { OpenDoc, OpenOptions } from '../document/types.ts'
import type { LiveLimits } from './limits.ts'
import type { StorageProvider } from './storage-provider.ts'

/**
 * Returns an API key or token. Called again before a token expires, and when the server rejects the last one. Documents
 * and unsent edits are kept per user: given another user's token, the client switches to that user's data.
 */
export type AskKey = () => string | Promise<string>

/** Options of `createClient`. */
export interface ClientOptions {
  /** The server's address: `http:` or `https:`, without `/v1`. */
  readonly url: string
  /** The tenant whose documents the client accesses. Tenants share no documents. */
  readonly tenant: string
  /** This device's id, unique within the tenant: 1 to 128 bytes of text. Use one id per storage. */
  readonly nodeId: string
  /** An API key or token, or a function that returns a current one. Omit it if the server requires no credentials. */
  readonly auth?: string | AskKey
  /**
   * Restricts the client to one user id, such as the `sub` claim of their tokens. With another user's credentials, the
   * client stays offline with `CLIENT_UNAUTHENTICATED` and its requests are refused. If omitted, the client switches to
   * whoever signs in.
   */
  readonly user?: string | undefined
  /**
   * Stores documents and unsent edits on this device, and is closed with the client. If omitted, they are lost when the
   * process or page ends, and `status.storage.warning` is set.
   */
  readonly storage?: Store | Promise<Store> | StorageProvider
  /** Opens a WebSocket. Required if there is no global `WebSocket`, as in Node 20: see `@joinery/client/node`. */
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
  /**
   * How changes are grouped into undo steps. `action` (default) groups typing in one text and keeps all other changes
   * separate. `time` groups all changes until a pause of half a second.
   */
  readonly undoGrouping?: 'action' | 'time'
}

/** Opens the client's connection to the server: a WebSocket, or something that behaves like one. */
export interface OpenConnection extends OpenWebSocket {
  /** For connections over HTTP: returns a version of this function that sends its requests with the given `fetch`. */
  readonly withFetch?: (fetch: Fetch) => OpenWebSocket
}

/** A sync client, created by `createClient`. */
export interface Client {
  /**
   * Opens a document and returns its handle immediately. Handles are shared and reference-counted: call `close` once
   * per `open`. The document need not exist; its first change creates it, even offline. Throws `CLIENT_ARGUMENT` or
   * `CLIENT_CLOSED`.
   */
  open<S extends FieldSpecs>(id: string, schema: Schema<S>, options?: OpenOptions): OpenDoc<S>
  /**
   * Deletes a document on the server, and thus for all clients. Rejects with `CLIENT_OFFLINE` if the server is
   * unreachable, with `CLIENT_REFUSED` if it refuses, and with the error from `auth` if getting a new key fails.
   */
  delete(id: string): Promise<void>
  /**
   * Removes a document from this device; the server keeps it. Rejects with `CLIENT_DOCUMENT_OPEN` if it is open in this
   * client or another tab, and with `CLIENT_UNSENT` if it has unsent edits. After `openFiles`, also removes the
   * document's files, except those in `uploads.list`.
   */
  forget(id: string, options?: ForgetOptions): Promise<void>
  /**
   * Lists closed documents that have unsent edits or are unreadable. Their edits are sent in the background. A
   * document with refused edits stays listed until they are discarded: open it and check `refused`. Rejects with a
   * `CLIENT_STORAGE…` code.
   */
  unsent(): Promise<readonly string[]>
  /** The current status. The object's identity changes only when its content does. */
  readonly status: ClientStatus
  /** Calls `listener` when `status` changes. Returns a function that unsubscribes. */
  onStatus(listener: () => void): () => void
  /**
   * Tries to connect now instead of waiting for the next attempt. An open connection is probed, and replaced within 5 s
   * if it is dead. Call this when the network may have changed; in browsers that happens automatically. Also rechecks
   * access to open documents in which the user has no role.
   */
  connectNow(): void
  /** Flushes pending writes, disconnects and closes the storage. Unsent edits remain in the storage. */
  close(): Promise<void>
}

/** Options for removing the local copy of a document with `client.forget`. */
export interface ForgetOptions {
  /** `drop` removes the document even if it has unsent edits or is damaged. By default both cases are errors. */
  readonly unsent?: 'drop'
}

/** The state of the client's connection and storage, across all documents. */
export interface ClientStatus {
  /** Whether the current connection has completed its handshake. */
  readonly online: boolean
  /**
   * The number of changes not yet stored on the server, in open documents and in closed ones, also of earlier runs.
   * Excludes closed documents with refused edits, which `unsent()` lists.
   */
  readonly pending: number
  /**
   * Whether `pending` and `refused` include all stored documents. False until the storage has been searched, while a
   * document cannot be read, and in a client without the `outbox` feature.
   */
  readonly counted?: boolean
  /** The number of refused edits, in open and closed documents, and of refused files. */
  readonly refused?: number
  /** The number of files that are waiting to be uploaded. 0 until `openFiles` has read its storage. */
  readonly uploads?: number
  /** The last failure of the connection or the storage; undefined once it works again. */
  readonly lastError: ClientError | undefined
  /** Whether edits are safe on this device. */
  readonly storage: StorageStatus
}

/** Describes whether the local storage keeps edits. */
export interface StorageStatus {
  /** Whether stored edits outlive this page or process. */
  readonly durable: boolean
  /** A user-facing explanation of why edits may be lost when this page or process ends. */
  readonly warning: string | undefined
}
