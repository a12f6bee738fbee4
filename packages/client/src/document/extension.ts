/** The hooks through which `provisional/` takes part in a replica, so that other pages do not carry its code. */
import type { FollowedEvents, RemoteDocument, RemoteOptions } from '@joinery/sync'
import type { LocalChange } from '../local/pending-changes.ts'
import type { DocRecord } from '../local/records.ts'

/** For tabs that do not lead the document. Their types cannot be imported here without a cycle. */
export interface TabExtension {
  /** Whether any of these pending changes is provisional. */
  isAmong(changes: readonly Uint8Array[]): boolean
  /** Whether a `LocalCopy` may contain changes that were removed from the stored document. */
  hasMissedRemoval(copy: object, record: DocRecord): boolean
  /** Takes a `StateMessage`, and returns the one to apply in its place, if any. */
  receiveState(parts: object, state: object): object | undefined
}

export interface ReplicaExtension {
  /** The pending changes that were made on this device. */
  readonly own: readonly LocalChange[]
  /** Called with the stored parts once the state includes them. */
  resume(parts: readonly Uint8Array[]): void
  /** Creates a subscription. */
  follow(options: RemoteOptions, events: FollowedEvents): RemoteDocument
  /** Extends a `StateMessage` for a follower tab. */
  forTab(state: object): object
  present(state: Uint8Array): void
  close(): void
}
