export type { AntiEntropyFigures } from './replication/anti-entropy/figures.ts'
export { documentParts } from './replication/documents/chained-snapshot.ts'
export type { Fork } from './replication/documents/fork-policy.ts'
export { isSignedSummary } from './replication/documents/summary.ts'
export { type DurableRoster, isUnfit, type SyncState } from './replication/durable-roster/durable-roster.ts'
export { decodeRosterEntry, encodeRosterEntry } from './replication/durable-roster/entries.ts'
export { durableState, evictDocuments } from './replication/durable-state.ts'
export { durableRosterOf } from './replication/engine-parts.ts'
export { ReplicationError, type ReplicationErrorCode } from './replication/errors.ts'
export { changeDigest, changeRefusal, sealOf } from './replication/forks/quarantine/claim.ts'
export {
  isRenamedActor,
  isRenamedFrom,
} from './replication/forks/rename/renamed-actors.ts'
export { hashKey, hashText } from './replication/hash64.ts'
export {
  memberAddressBytesMax,
  presenceBytesMax,
  type ReplicationLimits,
  replicationLimits,
} from './replication/limits.ts'
export { type MemoryUse, memoryUse } from './replication/memory-use.ts'
export { MessageCodec } from './replication/messages/codec.ts'
export { decodeProof, type ForkProof, forkedFrom, isProof } from './replication/messages/fork-proof.ts'
export { MessageReader } from './replication/messages/message-reader.ts'
export {
  type Cause,
  type IncarnationKey,
  MESSAGE_VERSION,
  type MemberNews,
  type MemberState,
  type Message,
  type NodeId,
  type RosterEntry,
} from './replication/messages/messages.ts'
export { NodeEngine } from './replication/node-engine.ts'
export type { NodeStatus } from './replication/node-status.ts'
export type {
  ActorChoice,
  IncarnationWrite,
  Input,
  NodeOptions,
  Output,
  RosterOptions,
  StoredIncarnation,
  WriteChange,
} from './replication/ports.ts'
export { type Peer, Roster } from './replication/roster.ts'
export type { Signing } from './replication/signing.ts'
