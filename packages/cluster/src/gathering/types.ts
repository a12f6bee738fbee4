/** The interface of a cluster that answers for all machines, wherever they are stored. */
import type { EditOptions, GatherOptions, MaybeIncomplete, Watcher } from '@joinery/node'
import type {
  ClusterEvent,
  ClusterNode,
  Conflict,
  TagChanges,
  Vm,
  VmExplained,
  VmFields,
  VmFilter,
  VmPage,
} from '../model/types.ts'
import type { ClusterStats } from '../stats.ts'

/**
 * Reads and writes machines through the owners of their shards. The methods throw the errors of their namesakes in
 * `Cluster`, and `PLACEMENT_NO_OWNER`. Writes also throw `PLACEMENT_UNCONFIRMED`.
 */
export interface GatheredCluster {
  /** Returns a virtual machine, or undefined if it does not exist. */
  getVm(id: string): Promise<Vm | undefined>
  /** Returns a virtual machine with the winning and losing writes to each of its fields. */
  explainVm(id: string): Promise<VmExplained>
  /** Returns one page of the virtual machines that match the filter, sorted by id. */
  listVms(filter?: VmFilter & GatherOptions): Promise<VmPage & MaybeIncomplete>
  /** Creates a virtual machine or updates some of its fields. */
  updateVm(id: string, fields: VmFields, options?: EditOptions): Promise<Vm>
  /** Adds and removes tags of a virtual machine. */
  tagVm(id: string, changes: TagChanges, options?: EditOptions): Promise<Vm>
  /** Removes a virtual machine. */
  removeVm(id: string, options?: EditOptions): Promise<void>
  /** Assigns a virtual machine to a node. */
  assignVm(id: string, node: string, options?: EditOptions): Promise<Vm>
  /** Like `assignVm`, but only if the owner's copy shows the machine on the node `from`. */
  migrateVm(id: string, from: string, to: string, options?: EditOptions): Promise<Vm>
  /** Returns all nodes. If shards are missing, only their `vmCount` is affected. */
  listNodes(options?: GatherOptions): Promise<{ readonly nodes: readonly ClusterNode[] } & MaybeIncomplete>
  /** Returns the fields with concurrent writes. */
  conflicts(options?: GatherOptions): Promise<{ readonly conflicts: readonly Conflict[] } & MaybeIncomplete>
  /** Returns the record counts of the whole cluster, and the replication statistics of this node. */
  stats(options?: GatherOptions): Promise<ClusterStats & MaybeIncomplete>
  /** Reports each changed record. Returns a function that stops that. Watchers must not throw. */
  watch(watcher: Watcher<RecordEvent>): () => void
}

/** The events of a cluster, except `reset`. */
export type RecordEvent = Exclude<ClusterEvent, { readonly type: 'reset' }>
