/** The hooks through which features take part in a replica. */

import type { FieldSpecs } from '@joinery/core'
import type { SessionRefusal } from '@joinery/sync'
import type { ReplicaExtension } from '../local/extension.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import type { Discarded } from '../local/storage-provider.ts'
import type { StashedEdits } from '../refusals/stashed-edits.ts'
import type { ClientContext, ReplicaOptions } from './context.ts'
import type { Subscription, SubscriptionHooks } from './subscription.ts'

/** What a replica offers the features that take part in it. */
export interface ReplicaParts<S extends FieldSpecs> {
  readonly copy: LocalCopy<S>
  readonly stashed: StashedEdits<S>
  readonly subscription: Subscription<S>
  readonly onStatus: () => void
}

/** Rewrites the pending edits of one replica. Functions that replace its state also subscribe again. */
export interface Recovery {
  /**
   * Corrects timestamps that the server has refused. Returns false if the history is too short.
   * @param log the stored one, in case the history in memory has been compacted.
   */
  retime(log?: readonly Uint8Array[]): boolean
  /**
   * Corrects the timestamps of edits made before the clock was first compared with the server's. Returns whether it has
   * replaced the state. @param isLoaded whether the state has just come from the storage.
   */
  correctTimes(isLoaded?: true): boolean
  /** Returns false if the edit cannot be sent ahead of the others. */
  retryFirst(id: string): Promise<boolean>
  discard(which?: Discarded): Promise<void>
  /** Replaces a forked state if some of its edits can be kept. */
  unfork(refusal: SessionRefusal): Promise<void>
}

export interface ReplicaHooks extends SubscriptionHooks {
  recovery?<S extends FieldSpecs>(parts: ReplicaParts<S>, context: ClientContext): Recovery
  extend?<S extends FieldSpecs>(options: ReplicaOptions<S>, parts: ReplicaParts<S>): ReplicaExtension
}
