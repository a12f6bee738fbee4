/** The interface to documents whose changes carry the changes of another document, as encrypted ones do. */
import type { ChangeRecord, FieldSpecs } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import type { ReplicaOptions } from '../document/context.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { Repeated, repeatEdits } from './repeat.ts'

export interface Loss<S extends FieldSpecs> {
  /** The own changes behind the removed provisional ones. */
  readonly edits: readonly LocalChange[]
  /** All changes that leave the document, including `edits`. */
  readonly removed: readonly LocalChange[]
  /** The document without them. Undefined if the edits must be stashed. */
  readonly target: BareDoc<S> | undefined
  /** Repeats some of the edits as they are. */
  repeatOuter(edits: readonly LocalChange[]): Repeated
  /** Passed in, so that pages without provisional changes do not load it. */
  readonly repeatEdits: typeof repeatEdits
}

export interface Content<S extends FieldSpecs> {
  attach(provisional: { readonly isEmpty: boolean }): void
  /** Whether the change may be provisional. Throws `CoreError`. */
  admits(change: ChangeRecord): boolean
  /** Whether an own change must reach other devices through the server, if at all. */
  withholds(change: ChangeRecord): boolean
  /** Calls `remove` within `exclusively`, at a moment when `repeat` can run, unless the document is closed first. */
  prepare(remove: () => void, exclusively: (task: () => void) => void): void
  repeat(loss: Loss<S>): Repeated
  /** Called with the edits that were unwritten when another tab removed changes, before the state is replaced. */
  carryOver(edits: readonly LocalChange[]): Repeated
}

export interface CarrierOptions<S extends FieldSpecs> extends ReplicaOptions<S> {
  readonly content?: Content<S> | undefined
}
