export type { StopCheck } from '@joinery/sync/placement'
export {
  type CollectionStatus,
  type HandOverStatus,
  type Listing,
  type PlacedNode,
  type PlacementChange,
  PlacementError,
  type PlacementErrorCode,
  type PlacementPlan,
  type PlacementRule,
  type PlacementStatus,
  type PlannedMove,
  type RuleStatus,
} from '@joinery/sync/placement'
export type { MemoryUse, RosterEntry, SyncState } from '@joinery/sync/replication'
export { keyAuthentication, secretAuthentication } from '@joinery/transport/nodes'
export { nodeScheduler } from '@joinery/transport/scheduler'
export { type TcpTransportOptions, tcpTransport } from '@joinery/transport/tcp'
export { type ClusterKeys, clusterKeys } from './cluster-keys.ts'
export type { CollectionEvent, NodeTombstones } from './collection/types.ts'
export { type NodeControlClient, nodeControlClient } from './control/control-client.ts'
export { type NodeControl, type NodeControlOptions, serveNodeControl } from './control/control-server.ts'
export { durableStateOf } from './durable-states.ts'
export { NodeError, type NodeErrorCode, NodeRefusal } from './errors.ts'
export type { Watcher } from './gathering/follower.ts'
export type { GatherOptions, Incomplete, MaybeIncomplete } from './gathering/types.ts'
export type { Sharding, ShardingChange, ShardingRule } from './gathering/view-placement.ts'
export { allowListFile, readIdentityFile, readSecretFile, writeIdentity, writeSecret } from './key-files.ts'
export { type NodeLimits, nodeLimits } from './limits.ts'
export { type NodeMetrics, nodeMetrics } from './metrics/metrics.ts'
export { placementMetrics } from './metrics/placement-metrics.ts'
export { rosterMetrics } from './metrics/roster-metrics.ts'
export { tombstoneMetrics } from './metrics/tombstone-metrics.ts'
export { startNode } from './node.ts'
export { type NodeLogOptions, nodeLog, observers } from './node-log.ts'
export type { NodeObserver } from './observer.ts'
export { placementOf, planPlacement, tombstonesOf } from './placement/registry.ts'
export type { NodePlacement, NodePlacementStatus, PlacementEvent } from './placement/types.ts'
export { type Remarks, withRemarks } from './remarks.ts'
export { rosterOf } from './roster/roster-host.ts'
export type { NodeRoster, RosterNode, RosterStatus } from './roster/types.ts'
export { type NodeSigning, signingWith } from './signing.ts'
export { TokenError, type TokenErrorCode } from './tokens/errors.ts'
export { tokenLimits } from './tokens/limits.ts'
export { nodeTokens } from './tokens/node-tokens.ts'
export type {
  NodeTokens,
  TokenContext,
  TokenOptions,
  TokenRunOptions,
  TokenWaitOptions,
  ViewTokens,
  WithToken,
} from './tokens/types.ts'
export type {
  DocumentNews,
  EditOptions,
  JoineryNode,
  NodeOptions,
  NodeStatus,
  PresenceListener,
  StopOptions,
} from './types.ts'
export type { DocumentEvent, DocumentListener } from './watched-documents.ts'
