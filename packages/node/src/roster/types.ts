/** The public interface of the roster. */
import type { StopCheck } from '@joinery/sync/placement'
import type { SyncState } from '@joinery/sync/replication'

/** A node that belongs to the cluster, running or not. */
export interface RosterNode {
  /** The node's name, unique within its cluster. */
  readonly node: string
  /** The region in which the node last ran. */
  readonly region: string
  /** The node's last known addresses, separated by spaces. */
  readonly address: string
  /** Identifies the node's store. Absent until the node has described itself, like `hasSynced`. */
  readonly storeId?: string
  /** Whether the node has caught up with the cluster since it got this store. */
  readonly hasSynced?: boolean
  /** The number of times that the node has returned with another store. */
  readonly storesReplaced: number
  /** The number of shards whose only complete copy was in its former store, until the loss is accepted. */
  readonly lostShards: number
  /** Whether the node is believed to be running. */
  readonly isUp: boolean
  /** For how long the node has been unreachable, at most since this node's start. 0 in the first 10 s. */
  readonly downSeconds: number
  /** When this node last found that it had all of that node's data. Absent if it has not since it started. */
  readonly matchedSecondsAgo?: number
}

/** The roster as one node sees it. */
export interface RosterStatus {
  /** Whether this node's data can be taken for that of its cluster. */
  readonly state: SyncState
  /** The nodes that have not left, including this one, sorted by name. */
  readonly nodes: readonly RosterNode[]
}

/** The durable list of a cluster's nodes. Every node stores it, and redials the others after a restart. */
export interface NodeRoster {
  /** Whether this node's data can be taken for that of its cluster. */
  readonly state: SyncState
  /** Returns the state and all nodes. */
  status(): RosterStatus
  /** Resolves to true once the state is `synced` or `standalone`, or to false if that takes longer than `timeoutMs`. */
  caughtUp(timeoutMs: number): Promise<boolean>
  /** Asks the other nodes whether they have a current copy of all that this one stores. */
  checkStop(): Promise<StopCheck>
  /**
   * Removes a node that will not return from the rosters of all nodes. It is added again if it connects. Resolves when
   * that is durable on this node. Rejects with `NODE_REQUEST_INVALID` if the node is unknown or connected.
   */
  forget(node: string): Promise<void>
  /** Stops reporting the shards that were lost with this node's former store. Resolves when that is durable. */
  acceptLoss(): Promise<void>
}
