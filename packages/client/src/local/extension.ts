/** The hooks through which `provisional/` takes part in a replica, so that other pages do not carry its code. */
import type { FollowedEvents, RemoteOptions } from '@joinery/sync'
import type { BareRemote } from '@joinery/sync/internal'
import type { LocalChange } from './pending-changes.ts'

export interface ReplicaExtension {
  /** The pending changes that were made on this device. */
  readonly own: readonly LocalChange[]
  /** Called with the stored parts once the state includes them. */
  resume(parts: readonly Uint8Array[]): void
  /** Creates a subscription. */
  follow(options: RemoteOptions, events: FollowedEvents): BareRemote
  /** Applies an update that another tab has stored. Returns false if it contradicts a provisional change. */
  receive(update: Uint8Array): boolean
  /** Returns what takes the place of unwritten changes in the stored `parts`, if they cannot stay as they are. */
  replaceUnwritten(changes: readonly LocalChange[], parts: readonly Uint8Array[]): LocalChange[] | undefined
  present(state: Uint8Array): void
  close(): void
}
