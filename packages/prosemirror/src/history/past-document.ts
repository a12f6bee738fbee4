/** What the history needs of an open document, and of its entries: `joinery/client` has them. */
import type { Patch } from '@joinery/core'

/** A change, as the server tells it. */
export interface PastChange {
  /** The version of the document that it led to. */
  readonly version: number
  readonly changes: number
  /** Who it was, as the server verified: `user:ID`, or `node:NAME`. */
  readonly who: string | undefined
  /** Name of the device. */
  readonly node: string
  readonly madeAtMs: number
  readonly message: string | undefined
  readonly patches: readonly Patch[]
  /** Everybody who took part, if several edited at the same time. */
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

/** The newest first. */
export interface PastChanges {
  readonly entries: readonly PastChange[]
  /** `before` of the next page; undefined on the last. */
  readonly next: number | undefined
}

export interface PastDocument {
  readonly status: { readonly connection: string }
  onStatus(listener: () => void): () => void
  subscribe(listener: () => void): () => void
  saved(): Promise<void>
  history(query: { readonly before?: number; readonly together?: boolean }): Promise<PastChanges>
}
