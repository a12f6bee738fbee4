/** Applies the operations of a request to a document. Each becomes one change, and one entry of the log. */
import type { ChangeNote, Doc } from '@joinery/core'
import { applyToDocument, type NewEntry, type OperationContext } from '@joinery/sync'
import { writeEntryAttributes } from '../documents/attributes.ts'
import { requireStoredActor } from '../documents/run-actor.ts'
import type { Caller, DocumentType, Operation } from '../types.ts'
import type { AuthorView } from './author-view.ts'

/** The current time, and how far ahead a timestamp may be. */
export interface Moment {
  /** Why the document is changed, for its history. */
  readonly message?: string | undefined
  readonly nowMs: number
  readonly driftMsMax: number
}

export function entryAttributes(caller: Caller, op: Operation, { nowMs }: Moment): string {
  // The entry that ends a document stays for ever, and the name could not be erased from it.
  const by = op.type === 'delete' ? undefined : caller.subject
  return writeEntryAttributes({ node: caller.node, time: new Date(nowMs).toISOString(), op, by })
}

function contextOf(caller: Caller, doc: Doc, { nowMs, driftMsMax }: Moment, view?: AuthorView): OperationContext {
  const context = { node: caller.node, nowMicros: nowMs * 1000, driftMsMax, onRights: () => requireStoredActor(doc) }
  return view?.seenIds === undefined ? context : { ...context, seenIds: view.seenIds }
}

function noteOf({ message }: Moment): ChangeNote {
  return message === undefined ? {} : { message }
}

/** An entry even if nothing changes, because the caller is told its version. */
export function entryOf(
  caller: Caller,
  doc: Doc,
  op: Operation,
  moment: Moment,
  mutate: (context: OperationContext) => void,
): NewEntry {
  const change = doc.change(() => mutate(contextOf(caller, doc, moment)), { evenIfEmpty: true, ...noteOf(moment) })
  return { change: change as Uint8Array, attributes: entryAttributes(caller, op, moment) }
}

/** The entry of an operation; none if it changes nothing. */
export function entriesOf(
  caller: Caller,
  doc: Doc,
  operation: { readonly type: DocumentType; readonly op: Operation; readonly view: AuthorView },
  moment: Moment,
): NewEntry[] {
  const { type, op, view } = operation
  let effective = op
  const options = { ...(view.observed && { observed: view.observed }), ...noteOf(moment) }
  const change = doc.change(() => {
    effective = applyToDocument(doc, type, op, contextOf(caller, doc, moment, view))
  }, options)
  return change === undefined ? [] : [{ change, attributes: entryAttributes(caller, effective, moment) }]
}
