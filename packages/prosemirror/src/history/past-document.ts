/** The subset of the `joinery/client` document and history types that the history view needs. */
import type { Patch } from '@joinery/core'

/** A history entry, as reported by the server. */
export interface PastChange {
  /** The document's version after this change. */
  readonly version: number
  readonly changes: number
  /** The author as verified by the server: `user:ID` or `node:NAME`. */
  readonly who: string | undefined
  /** Name of the device. */
  readonly node: string
  readonly madeAtMs: number
  readonly message: string | undefined
  readonly patches: readonly Patch[]
  /** All authors, if several people edited at the same time. */
  readonly authors?: readonly PastAuthor[]
}

interface PastAuthor {
  readonly who?: string | undefined
  readonly node: string
}

/** A named version or a checkpoint, as `listVersions` of `joinery/client` returns it. */
export interface LastingVersion {
  readonly version: number
  readonly storedAtMs: number
  readonly authors: readonly PastAuthor[]
  readonly name?: string
  readonly namedBy?: PastAuthor
}

/** One page of history entries, newest first. */
export interface PastChanges {
  readonly entries: readonly PastChange[]
  /** The `before` value for requesting the next page, or undefined on the last page. */
  readonly next: number | undefined
}

export interface PastDocument {
  readonly status: { readonly connection: string }
  onStatus(listener: () => void): () => void
  subscribe(listener: () => void): () => void
  saved(): Promise<void>
  history(query: { readonly before?: number; readonly together?: boolean }): Promise<PastChanges>
}
