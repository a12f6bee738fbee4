/** Observes what a node does, for metrics and logs. */
import type { Output, RosterEntry } from '@joinery/sync/replication'
import type { RefusedEnd, TransportPeer, TransportRefusal } from '@joinery/transport/nodes'
import type { CollectionEvent } from './collection/types.ts'
import type { PlacementEvent } from './placement/types.ts'

/** Callbacks for logging and measuring a node's activity. */
export interface NodeObserver {
  /** A connection to a peer was established. */
  connected?(peer: TransportPeer): void
  /** The connection to a peer has ended. */
  disconnected?(node: string): void
  /** A transport refused a connection, or could not make one. */
  refused?(code: TransportRefusal, who: RefusedEnd): void
  /** Called with each output of the replication engine, before the node acts on it. */
  output?(output: Output): void
  /** The placement has changed, or a handover has made progress. */
  placement?(event: PlacementEvent): void
  /** A changed rule lets documents leave the regions or nodes that they were restricted to. */
  placementWarning?(warning: string): void
  /** The node has removed tombstones, or has missed a removal. */
  collection?(event: CollectionEvent): void
  /** An entry of the roster was added or has changed. */
  roster?(entry: RosterEntry, before: RosterEntry | undefined): void
  /** A change was rejected because its author is not among the signers. Called once for each author. */
  unknownSigner?(node: string): void
  /** A write became durable. `seconds` is its duration. */
  stored?(seconds: number): void
  /** A store read or write failed and will be retried. */
  storeFailed?(error: unknown, document?: string): void
}
