/** The public types of the client. */

import type { FieldSpecs, Schema } from '@joinery/core'
import type { ClientError } from '@joinery/http-client/common'
import type { OpenDoc, OpenOptions } from '../document/types.ts'
import type { StorageStatus } from '../local/storage.ts'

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
  /**
   * Flushes pending writes, disconnects and closes the storage, in which unsent edits and files remain. Those that no
   * storage has are sent first. If that fails, the client is closed too, and the call rejects with `CLIENT_UNSENT`.
   */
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
   * Whether `pending` and `refused` include all stored documents. False until the storage has been searched, and while
   * a document cannot be read.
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
