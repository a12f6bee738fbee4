/** The public types of `keepOffline`. */
import type { Schema } from '@joinery/core'
import type { OpenOptions } from '../document/types.ts'
import type { Files } from '../files/types.ts'
import type { OfflineLimits } from './limits.ts'

/** Documents of one kind. A fetch never migrates them. */
export interface OfflineCollection extends Pick<OpenOptions, 'type' | 'types'> {
  /** The prefix of the document ids. If several collections match, the longest prefix applies. */
  readonly prefix: string
  /** The schema with which the application opens these documents. */
  readonly schema: Schema
}

/** Options of `keepOffline`. */
export interface OfflineOptions {
  /** The documents to manage. Others are neither fetched nor evicted. */
  readonly collections: readonly OfflineCollection[]
  /** The budget per user for documents and pinned files. Pins and copies that cannot be evicted may exceed it. */
  readonly bytesMax: number
  /** Ids of documents that are always pinned, in addition to those passed to `pin`. */
  readonly pinned?: readonly string[]
  /** The result of `openFiles(client)`. If set, the files of pinned documents are downloaded too. */
  readonly files?: Files
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<OfflineLimits>
}

/** Whether a document opens without a connection, why, and how recent it is. */
export interface Availability {
  /** Whether the device has a copy. */
  readonly isAvailable: boolean
  /** Whether the document is pinned, even if it has not been fetched yet. */
  readonly isPinned: boolean
  /**
   * Why there is a copy: `unsent`, `unconfirmed` (the server may have lost it), `pinned`, `opened` or `predicted`.
   * Or why there is none: `pending`, `no-room`, or `unlisted` (deleted, forbidden, unknown or in no collection).
   */
  readonly reason: 'unsent' | 'unconfirmed' | 'pinned' | 'opened' | 'predicted' | 'pending' | 'no-room' | 'unlisted'
  /** When the copy was last known to be current, in milliseconds since 1970 by the device's clock. */
  readonly asOfMs: number | undefined
  /** Why the last refresh failed for this document or one of its files, or how many pinned files are missing. */
  readonly error: string | undefined
}

/** The outcome of the last refresh. */
export interface OfflineStatus {
  /** Whether this client is refreshing, or waiting for another tab that is. */
  readonly isRefreshing: boolean
  /** The number of the collections' documents on the device. 0 until the storage has been read. */
  readonly documents: number
  /** Their size, including pinned files. */
  readonly bytes: number
  /** The first error of the last refresh. */
  readonly error: Error | undefined
}

/** Controls which documents are available offline. Returned by `keepOffline`. */
export interface Offline {
  /** Reads a document's availability from the storage. Works offline. */
  availability(id: string): Promise<Availability>
  /** Pins a document for this user and device. Resolves when the pin is stored, before the document is fetched. */
  pin(id: string): Promise<void>
  /** Reverts `pin`. The copy stays for as long as there is room. */
  unpin(id: string): Promise<void>
  /**
   * Refreshes now, or once the client is online. Rejects if the refresh as a whole fails, or with `CLIENT_CLOSED`.
   * Errors of single documents are reported by `status` and `availability`.
   */
  refresh(): Promise<void>
  /** The current status. Its identity changes only with its content. */
  readonly status: OfflineStatus
  /** Calls `listener` when `status` changes. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
  /** Stops refreshing, as closing the client does. Copies and pins stay on the device. */
  close(): Promise<void>
}
