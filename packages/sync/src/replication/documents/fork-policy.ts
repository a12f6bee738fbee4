/**
 * The engine's interface for handling forked actors. `../forks` has two implementations: `rename` keeps both histories,
 * the second under a new actor; `quarantine`, for signed changes, cuts the actor off at the fork.
 */
import type { ActorId, SchemaDoc } from '@joinery/core'
import type { ChainMessage, ForksMessage, FrontierEntry, IncarnationKey, NodeId } from '../messages/messages.ts'
import type { ActorChoice } from '../ports.ts'
import type { IntakeResult } from './intake.ts'
import type { Via } from './parts.ts'
import type { DocumentReplica } from './replica.ts'

/** An actor that wrote two histories of one document. */
export interface Fork {
  /** The document and incarnation in which the fork was found. */
  readonly life: IncarnationKey
  /** The actor that used the same counters for different changes. */
  readonly actor: ActorId
  /** The actor's changes are refused from this counter on. Absent in unsigned clusters, which keep both branches. */
  readonly from?: number
}

export interface ForkPolicy {
  /** Whether nodes send each other snapshots. Those that sign cannot, because only changes have signatures. */
  readonly sendsSnapshots: boolean
  readonly dueMs: number
  wake(): void
  /** Forks found so far, oldest first. */
  readonly listed: readonly Fork[]
  /** Whether the stored summary of a document can be used without loading the document. */
  isCurrent(summary: string | undefined): boolean
  /** Creates a document from its stored snapshot and changes, and sets `replica.histories`. */
  open(replica: DocumentReplica, parts: readonly Uint8Array[], choice: ActorChoice): SchemaDoc
  /** Called after a replica was loaded from the store. */
  loaded(replica: DocumentReplica): void
  /** Called after processing incoming changes and snapshots. `via` is absent for locally submitted changes. */
  taken(replica: DocumentReplica, result: IntakeResult, via: Via | undefined): void
  /** Called when a peer sent a change or snapshot that conflicts with the local history of its actor. */
  contested(replica: DocumentReplica, result: IntakeResult, from: NodeId): void
  /** Called when a peer's frontier shows a different history of an actor. */
  differs(replica: DocumentReplica, entry: FrontierEntry, from: NodeId): void
  /** Notifies a peer of forks that it does not know about, judging by its frontier. */
  tellForks(
    to: NodeId,
    replica: DocumentReplica,
    theirs: ReadonlyMap<string, FrontierEntry>,
    isAbout: (actor: ActorId) => boolean,
  ): void
  /** Detects a fork by checking whether the changes in `lacking` continue from the peer's frontier. */
  compare(
    from: NodeId,
    replica: DocumentReplica,
    theirs: ReadonlyMap<string, FrontierEntry>,
    lacking: readonly Uint8Array[],
  ): void
  receive(from: NodeId, message: ForksMessage | ChainMessage): void
}
