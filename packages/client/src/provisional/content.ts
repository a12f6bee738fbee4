/** The interface to documents whose changes carry the changes of another document, as encrypted ones do. */
import type { ChangeRecord, FieldSpecs } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import type { standIns, Unsaved } from '@joinery/core/internal/stand-ins'
import type { ReplicaOptions } from '../document/context.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { StashedEdit } from '../local/records.ts'

export interface Loss<S extends FieldSpecs> {
  /** The lost changes and the own ones behind them, in order. */
  readonly changes: readonly Unsaved[]
  /** The document without its pending changes, under a new actor. */
  readonly draft: BareDoc<S>
  /** Passed in, so that pages without provisional changes do not load it. */
  readonly standIns: typeof standIns
}

export interface Content<S extends FieldSpecs> {
  /** Whether the change may be provisional. Throws `CoreError`. */
  admits(change: ChangeRecord): boolean
  /** Whether an own change must reach other devices through the server, if at all. */
  withholds(change: ChangeRecord): boolean
  /** Calls `remove` within `exclusively`, at a moment when `standIn` can run, unless the document is closed first. */
  prepare(remove: () => void, exclusively: (task: () => void) => void): void
  /** Returns changes of the draft that carry the inner stand-ins, or undefined if the own changes cannot stay. */
  standIn(loss: Loss<S>): Uint8Array[] | undefined
  /** Describes own changes that cannot stay. */
  stash(edits: readonly LocalChange[]): StashedEdit[]
}

export interface CarrierOptions<S extends FieldSpecs> extends ReplicaOptions<S> {
  readonly content?: Content<S> | undefined
}
