/** The client that an application works with. */
import type { FieldSpecs, Schema } from '@joinery/core'
import type { ClientError, Fetch, Host } from '@joinery/http-client/common'
import type { Packer, Store } from '@joinery/sync'
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { OpenDoc, OpenOptions } from './document-types.ts'
import type { LiveLimits } from './limits.ts'
import type { StorageProvider } from './storage-provider.ts'

/**
 * Answers a key, such as a token that expires. Called again before a token ends, and when the server no longer accepts the last one. Each person has
 * documents and unsent edits of their own: with the token of somebody else, the client goes on with theirs.
 */
export type AskKey = () => string | Promise<string>

export interface ClientOptions {
  /** The server's address: `http:` or `https:`, without `/v1`. */
  readonly url: string
  readonly tenant: string
  /** The name of this device among those of the tenant, 1 to 128 bytes of text. One per storage. */
  readonly nodeId: string
  readonly auth?: string | AskKey
  /**
   * The id of the person whom this client is for, such as the `sub` of their tokens. With anybody else's credentials,
   * the client stays offline with `CLIENT_UNAUTHENTICATED`, and its requests are refused. Without it, the client
   * continues as whoever signs in.
   */
  readonly user?: string | undefined
  /**
   * Stores documents and unsent edits on this device; closed with the client. Without it they are lost when the process or page ends, as
   * `status.storage.warning` says.
   */
  readonly storage?: Store | Promise<Store> | StorageProvider
  /** Opens a WebSocket: needed where the platform has none, such as Node 20 (`openSocket` of `@joinery/client/node`). */
  readonly openSocket?: OpenConnection
  /**
   * Compresses documents in transit: `compression` of `@joinery/client/node`, or a `Packer` of `@joinery/sync` over a
   * synchronous library. WebSockets of Chromium-based browsers and Firefox are compressed without it.
   */
  readonly compression?: Packer
  /** Sends all HTTP requests, including those of `joinery/client/fallback`. Default: the platform's. */
  readonly fetch?: Fetch
  /** A secure generator of random bytes: needed where the platform has no `crypto.getRandomValues`, such as React Native. */
  readonly randomBytes?: ((count: number) => Uint8Array) | undefined
  /** Clock, timers and randomness. */
  readonly host?: Host
  readonly limits?: Partial<LiveLimits>
  /**
   * Which changes are one undo step. `action`, the default: typing in one text, and every other change on its own.
   * `time`: all changes until there is a pause of half a second.
   */
  readonly undoGrouping?: 'action' | 'time'
}

export interface OpenConnection extends OpenWebSocket {
  /** For connections over HTTP: returns an opener whose requests go through the client's `fetch`. */
  readonly withFetch?: (fetch: Fetch) => OpenWebSocket
}

/** Made by `createClient`. */
export interface Client {
  /**
   * Opens the document with this id and answers a handle at once; the same one until it was closed as often as it was opened. The document need
   * not exist: its first change, online or not, creates it. Throws `CLIENT_ARGUMENT`, `CLIENT_CLOSED`.
   */
  open<S extends FieldSpecs>(id: string, schema: Schema<S>, options?: OpenOptions): OpenDoc<S>
  /**
   * Deletes a document at the server, and so for all clients. Rejects with `CLIENT_OFFLINE` when the server cannot be reached, with
   * `CLIENT_REFUSED` when it refuses, and with the error of `auth` when no new key can be had.
   */
  delete(id: string): Promise<void>
  /**
   * Removes a document from this device; the server keeps it. Rejects with `CLIENT_DOCUMENT_OPEN` where it is open, in this client or another
   * tab, and with `CLIENT_UNSENT` where it has unsent edits. After `openFiles`, it also removes its files, except those in `uploads.list`.
   */
  forget(id: string, options?: ForgetOptions): Promise<void>
  /**
   * Documents that are not open and have edits that the server has not stored. Those that this client closed are sent in the background; those of
   * an earlier process or page are sent when the application opens them, with their schema, and closes them again. What the server refuses stays
   * here until it is discarded: open the document and see `refused`.
   * Documents that cannot be read are listed, too. Rejects with a `CLIENT_STORAGE…` code.
   */
  unsent(): Promise<readonly string[]>
  /** The same object until something in it changes. */
  readonly status: ClientStatus
  /** Calls back when `status` changed. Answers a function that ends it. */
  onStatus(listener: () => void): () => void
  /**
   * Tries to connect now instead of waiting for the next attempt. An open connection is checked, and replaced within 5 s if it is dead: call this
   * when the network may have changed. Pages do it by themselves. Open documents in which the user has no role ask for one again.
   */
  connectNow(): void
  /** Writes what is not durable yet, ends the connection and closes the storage. What was not sent stays there. */
  close(): Promise<void>
}

export interface ForgetOptions {
  /** `drop`: removes the document though it has unsent edits or is damaged. By default both are refused. */
  readonly unsent?: 'drop'
}

export interface ClientStatus {
  /** Whether the server greeted us over the present connection. */
  readonly online: boolean
  /**
   * Changes that the server has not stored, of open documents and of closed ones that are still being sent. Closed documents with refused edits
   * do not count: `unsent()` names them.
   */
  readonly pending: number
  /** The last failure of the connection or the storage; undefined once it works again. */
  readonly lastError: ClientError | undefined
  readonly storage: StorageStatus
}

export interface StorageStatus {
  readonly durable: boolean
  /** Why edits may be lost with this page or process, to be shown to people. */
  readonly warning: string | undefined
}
