/** The interface between provisional changes and the connections to other pages. */
import type { ChangeRecord, Dot, FieldSpecs, VersionVector } from '@joinery/core'
import type { AccessState, AuthorName, Peers } from '@joinery/sync'
import type { DeliveryOutcome, DocumentSession, ExtensionFrame } from '@joinery/sync/internal'
import type { ReplicaOptions } from '../document/context.ts'

/**
 * - `applied`: the document has the change, possibly since before.
 * - `blocked`: a dependency is missing, or the document cannot take changes now. Offer it again after `onProgress`.
 * - `rejected`: the change is invalid, or must come through the server.
 */
export type Verdict = 'applied' | 'blocked' | 'rejected'

/** An open document. For an encrypted document, this is its carrier. */
export interface ProvisionalDocument {
  readonly options: ReplicaOptions<FieldSpecs>
  /** Undefined until the server has confirmed an incarnation. Nothing is exchanged before that. */
  readonly incarnation: string | undefined
  readonly access: AccessState | undefined
  readonly hasProvisional: boolean
  /** Includes pending and provisional changes. */
  version(): VersionVector
  /** Shows another node's change. The caller has checked its author's role. */
  offer(change: ChangeRecord): Verdict
  /** Removes the provisional changes of these actors, each from the given counter on. */
  withdraw(from: readonly Dot[]): void
  /** Returns this node's changes beyond `version` that others may see, in causal order. */
  ownSince(version: VersionVector): readonly ChangeRecord[]
  /** Names the authors of changes that are about to be offered. */
  name(authors: readonly AuthorName[]): void
}

/** A source's part in one document. */
export interface DocumentSource {
  /** Called when a subscription has caught up. Each replaced state subscribes again. */
  onSynced?(session: DocumentSession, handle: number): void
  /** Called when the subscription ends or its connection is lost. */
  onSuspended?(): void
  onFrame?(frame: ExtensionFrame): void
  /** Called when `ownSince`, `offer`, `incarnation` or `access` may give another result. Never called reentrantly. */
  onProgress?(): void
  /** Called when own changes were refused or rewritten, before any that replace them. Their dots may be used again. */
  onWithdrawn?(from: readonly Dot[]): void
  /** Called with this device's presence, also while there is no connection. */
  onPresent?(state: Uint8Array): void
  /** Called with presence updates from the server. Returns the updates to show instead. */
  mergePeers?(peers: Peers['peers']): Peers['peers']
  /** Called when the document closes, or another user signs in. */
  close?(): void
}

/** Brings the changes of other devices to the server. */
export interface Courier extends DocumentSource {
  /** Called if the stored document has provisional changes. */
  onResumed(): void
  /** Delivers the first change, and as many of the others as can go with it. */
  deliver(changes: readonly ChangeRecord[]): Promise<DeliveryOutcome>
}

/** Called for each document that this tab opens. */
export type Source = (document: ProvisionalDocument) => DocumentSource
