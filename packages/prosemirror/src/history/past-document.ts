/** The subset of the `joinery/client` document and history types that the history view needs. */
import type { Patch } from '@joinery/core'

/** A history entry, as reported by the server. */
export interface PastChange {
  /** The document's version after this change. */
  readonly version: number
  /** The number of changes combined in this entry. */
  readonly changes: number
  /** The author as verified by the server: `user:ID` or `node:NAME`. */
  readonly who: string | undefined
  /** Name of the device. */
  readonly node: string
  /** When the change was made according to the device's clock, in milliseconds since 1970. */
  readonly madeAtMs: number
  /** The description that the author attached to the change, if any. */
  readonly message: string | undefined
  /** The resulting modifications of the document's JSON value. */
  readonly patches: readonly Patch[]
  /** All authors, if several people edited at the same time. */
  readonly authors?: readonly PastAuthor[]
}

/** A person or device that edited or named a version. */
interface PastAuthor {
  /** The author as verified by the server: `user:ID` or `node:NAME`. */
  readonly who?: string | undefined
  /** The name of the author's device. */
  readonly node: string
}

/** A named version or a checkpoint, as `listVersions` of `joinery/client` returns it. */
export interface LastingVersion {
  /** The version number, which `readVersion` accepts. */
  readonly version: number
  /** When the server stored the version, in milliseconds since 1970. */
  readonly storedAtMs: number
  /** For a checkpoint, the authors who edited the document since the previous checkpoint. */
  readonly authors: readonly PastAuthor[]
  /** The version's name. Absent for an unnamed checkpoint. */
  readonly name?: string
  /** The user who named the version. */
  readonly namedBy?: PastAuthor
}

/** One page of history entries, newest first. */
export interface PastChanges {
  /** The entries on this page, newest first. */
  readonly entries: readonly PastChange[]
  /** The `before` value for requesting the next page, or undefined on the last page. */
  readonly next: number | undefined
}

/** The part of a client document that the history view uses. */
export interface PastDocument {
  /** The document's sync status. History can be fetched only while connected. */
  readonly status: { readonly connection: string }
  /** Calls `listener` when `status` changes. Returns a function that unsubscribes. */
  onStatus(listener: () => void): () => void
  /** Calls `listener` after each change to the document. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
  /** Resolves when the server has stored all local edits. */
  saved(): Promise<void>
  /** Fetches one page of the document's history from the server, newest first. */
  history(query: { readonly before?: number; readonly together?: boolean }): Promise<PastChanges>
}
