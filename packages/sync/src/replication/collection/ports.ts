/** What the collection of tombstones adds to the inputs, outputs and options of `PlacedEngine`. */
import type { IncarnationKey, NodeId } from '../messages/messages.ts'

/** What a node stores about collections. Backups must include it. */
export interface EpochRecord {
  /** Identifies the last collection, and is about its Unix time in milliseconds. It is 0 before the first one. */
  readonly epoch: number
  /** The epoch of the last round that this node has agreed to. */
  readonly promised: number
}

export interface Retention {
  /** How long after a deletion its tombstone may be removed. */
  readonly keepMs: number
  /** Returns the Unix time in milliseconds. */
  readonly wallMs: () => number
}

export interface CollectionOptions {
  /** The record of the last `store-epoch` that was stored. */
  readonly epochRecord?: EpochRecord | undefined
  /** Makes this node start rounds. All nodes take part in those of others. */
  readonly keepDeleted?: Retention | undefined
}

export type CollectionInput =
  /** The record of `store-epoch` is durable. */
  | { readonly type: 'epoch-stored' }
  /** A `collect` is durable. */
  | { readonly type: 'collected' }
  /** Enter the epoch of the cluster that this node is fenced from. Documents that it has deleted may return. */
  | { readonly type: 'rejoin' }

export type CollectionOutput =
  /** Store this, retry until that succeeds, and respond with `epoch-stored`. Only one record is pending at a time. */
  | { readonly type: 'store-epoch'; readonly record: EpochRecord }
  /**
   * Remove these tombstones from the store atomically, retry until that succeeds, and respond with `collected`. They
   * are all incarnations of their documents. Only one removal is pending at a time.
   */
  | { readonly type: 'collect'; readonly lives: readonly IncarnationKey[] }
  /** This node has missed a collection, and so cannot replicate with `by`. */
  | { readonly type: 'fenced'; readonly by: NodeId }

/** The state of the collection of tombstones on one node. */
export interface CollectionStatus {
  /** The number of tombstones that this node stores. */
  readonly tombstones: number
  /** About the Unix time of the cluster's last collection in milliseconds, or 0 if there was none. */
  readonly epoch: number
  /** The number of tombstones that this node has removed since it started. */
  readonly collected: number
  /** The members that were down or not ready when this node last tried to collect. */
  readonly waitingFor: readonly string[]
  /** The last node that this one could not replicate with, because it has missed a collection of that node. */
  readonly fencedBy?: string
}
