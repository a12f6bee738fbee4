/** Applies the operations of a request to a document. Each becomes one change, and one entry of the log. */
import type { ChangeNote, Doc } from '@joinery/core'
import type { NewEntry } from '@joinery/sync'
import { writeEntryAttributes } from '../documents/attributes.ts'
import { requireStoredActor } from '../documents/run-actor.ts'
import type { WriteContext } from '../records/context.ts'
import { applyTo } from '../records/operations.ts'
import { restoreDocument } from '../records/restore.ts'
import type { Caller, DocumentType, Operation } from '../types.ts'
import type { Prepared } from './prepare.ts'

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

function contextOf(caller: Caller, doc: Doc, { nowMs, driftMsMax }: Moment, view: Partial<Prepared>): WriteContext {
  const context = { node: caller.node, nowMicros: nowMs * 1000, driftMsMax, onRights: () => requireStoredActor(doc) }
  const { seenIds, past, converters } = view
  return { ...context, past, converters, ...(seenIds && { seenIds }) }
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
  mutate: (context: WriteContext) => void,
  prepared: Partial<Prepared> = {},
): NewEntry {
  const change = doc.change(() => mutate(contextOf(caller, doc, moment, prepared)), {
    evenIfEmpty: true,
    ...noteOf(moment),
  })
  return { change: change as Uint8Array, attributes: entryAttributes(caller, op, moment) }
}

/** The entry of an operation; none if it changes nothing. */
export function entriesOf(
  caller: Caller,
  doc: Doc,
  operation: { readonly type: DocumentType; readonly op: Operation; readonly view: Prepared },
  moment: Moment,
  onCreated?: (id: string) => void,
): NewEntry[] {
  const { type, op, view } = operation
  let effective = op
  const options = { ...(view.observed && { observed: view.observed }), ...noteOf(moment) }
  const change = doc.change(() => {
    const context = contextOf(caller, doc, moment, view)
    if (view.earlier === undefined) effective = applyTo(doc, type, op, context)
    else restoreDocument(doc, view.earlier, context)
  }, options)
  const id = createdBy(effective)
  if (id !== undefined) onCreated?.(id)
  return change === undefined ? [] : [{ change, attributes: entryAttributes(caller, effective, moment) }]
}

/** The id of the record or node that an operation has created. */
function createdBy({ type, id, op }: Operation): string | undefined {
  if (type === 'update') return createdBy(op as Operation)
  return type === 'create' ? (id as string) : undefined
}
