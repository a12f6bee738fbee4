/** The public interface of the collection of tombstones. */
import type { CollectionStatus } from '@joinery/sync/placement'

/** The tombstones by which a node remembers deletions. `NodeOptions.keepDeletedMs` makes a cluster remove them. */
export interface NodeTombstones {
  /** Returns how many there are, and what keeps them from being removed. */
  status(): CollectionStatus
  /**
   * Lets a fenced node replicate again with the data that it has. Documents that the cluster has deleted meanwhile
   * return. Resolves when that is durable. Rejects with `NODE_REQUEST_INVALID` if the node is not fenced.
   */
  rejoin(): Promise<void>
}

/** What a node reports about the collection of tombstones. */
export type CollectionEvent =
  /** The node has removed tombstones from its store. */
  | { readonly type: 'collected'; readonly count: number }
  /** The node cannot replicate with `by`, which has removed tombstones without it. */
  | { readonly type: 'fenced'; readonly by: string }
