import type { FieldSpecs } from '@joinery/core'
import type { ReplicaState } from './replica-state.ts'

/** Observes the local copy of a document. */
export interface CopyObserver<S extends FieldSpecs> {
  /** Called when changes have been written, received or acknowledged. */
  changed(): void
  /** Called once a replacement state has been written, by this tab or another. */
  replaced(state: ReplicaState<S>, before: ReplicaState<S>): void
}
