/** @internal */
export { Cluster, clusterNode, clusterRoster, createCluster } from './cluster.ts'
export { ClusterError, type ClusterErrorCode, clusterErrors } from './errors.ts'
export { clusterSharding, gatherCluster } from './gathering/gather-cluster.ts'
export type { GatheredCluster, RecordEvent } from './gathering/types.ts'
export { type ServeClusterOptions, serveCluster } from './http/serve.ts'
export { checkRecord } from './inventory/check.ts'
export { type Comparison, compareInventory, type Difference } from './inventory/compare.ts'
export {
  type ClusterRecord,
  type InventoryRecord,
  joinRecords,
  keyOfRecord,
  type RecordKey,
  vmNumbers,
  vmTexts,
} from './inventory/records.ts'
export { type ClusterLimits, clusterLimits } from './limits.ts'
export { type ClusterMetrics, clusterMetrics } from './metrics/metrics.ts'
export { SHARDS, shardOf } from './model/shards.ts'
export type {
  ClusterEvent,
  ClusterNode,
  ConcurrentWrite,
  Conflict,
  Credits,
  NodeFields,
  NodeUsage,
  Resource,
  TagChanges,
  Vm,
  VmExplained,
  VmFields,
  VmFilter,
  VmPage,
} from './model/types.ts'
export type { ClusterOptions } from './options.ts'
export type { ClusterCounts, ClusterStats } from './stats.ts'
export { tagVm } from './tag-vm.ts'
export type { ClusterScope } from './token-scope.ts'
export { clusterTokens } from './tokens.ts'
export type { ClusterListener } from './view/events.ts'
