/** The public interface of placement. */
import type { HandOverStatus, Listing, PlacementRule, PlacementStatus } from '@joinery/sync/placement'

/** The placement as one node sees it, and the state of the data that the node has handed over. */
export interface NodePlacementStatus extends PlacementStatus {
  /** Whether the node has dropped documents and has yet to erase them from its store's files. */
  readonly isErasing: boolean
  /** Describes the data that the last erasure may have left in the store. */
  readonly residue?: string
}

/**
 * Controls which nodes store which documents. A change resolves when it is durable on this node, and then replicates
 * like a document. An invalid change rejects with `PLACEMENT_INVALID` and has no effect.
 */
export interface NodePlacement {
  /** Adds a rule, or replaces the one with the same pattern. Refused if it names more copies than it has nodes. */
  place(rule: PlacementRule): Promise<void>
  /** Removes a rule. Its documents then follow the next most specific rule, or are copied to all nodes. */
  unplace(pattern: string): Promise<void>
  /**
   * Moves all shards of a node to other nodes. Without `acceptLoss`, that is refused if a rule would lack copies that
   * it names, or if the node is down and may have the only copy of a shard.
   */
  retire(node: string, options?: { readonly acceptLoss?: boolean }): Promise<void>
  /** Lets a retired node own shards again. */
  declare(node: string): Promise<void>
  /** Returns the nodes that should store a document, or undefined if no rule applies and all nodes store it. */
  owners(document: string): readonly string[] | undefined
  /** Lists the documents of the whole cluster, and the shards whose nodes did not respond. */
  list(): Promise<Listing>
  /** Returns the rules, nodes and handovers, or undefined if the cluster has never had a rule. */
  status(): NodePlacementStatus | undefined
}

/** A change in the placement, or in a node's progress towards it. */
export type PlacementEvent =
  /** The rules or the declared nodes have changed, or were loaded. */
  | { readonly type: 'changed'; readonly version: string; readonly rules: number; readonly shards: number }
  /** Reported periodically while the node stores documents that it does not own. */
  | ({ readonly type: 'handing-over' } & HandOverStatus)
  /** The node has handed over its documents and erased them, except for `residue`. */
  | { readonly type: 'handed-over'; readonly residue?: string }
  /** The number of shards with too few running owners, or with none, has changed. */
  | { readonly type: 'copies'; readonly underReplicated: number; readonly unavailable: number }
