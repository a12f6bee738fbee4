import type { FieldSpecs } from '@joinery/core'
import type { AuthorName } from '@joinery/sync'
import type { LocalChange } from './pending-changes.ts'
import type { ReplicaState } from './replica-state.ts'
/** Observes the local copy of a document, for example to notify other tabs. */
export interface CopyObserver<S extends FieldSpecs> {
  /** Whether other tabs are waiting for `written`, in which case commits are not deferred. */
  isShared(): boolean
  written(changes: readonly LocalChange[]): void
  received(payload: Uint8Array): void
  stored(names: ReadonlySet<string>): void
  named(authors: readonly AuthorName[]): void
  /** Called once a replacement state has been written. */
  replaced(state: ReplicaState<S>, before: ReplicaState<S>): void
}
