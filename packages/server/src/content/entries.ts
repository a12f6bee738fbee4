/** Applies a request's operations to a document, and creates a log entry for each resulting change. */

import { type Doc, OrMap } from '@joinery/core'
import { isEditedElsewhereAfter, RESTORE_AUTHOR } from '@joinery/core/internal'
import { IdList, type NewEntry, OperationError } from '@joinery/sync'
import { mapErrors } from '@joinery/sync/internal'
import { entryAttributes, type Moment, optionsOf } from '../api/entries.ts'
import { requireStoredActor } from '../documents/run-actor.ts'
import type { Caller, DocumentType, Operation } from '../types.ts'
import type { Prepared } from './prepare.ts'
import type { WriteContext } from './records/context.ts'
import { Examples } from './records/examples.ts'
import { applyTo } from './records/operations.ts'
import { restoreDocument } from './records/restore.ts'
import { editsOf } from './since/edits.ts'
import type { OfflineCopy } from './since/offline-copy.ts'
import { splitTests } from './since/patch-tests.ts'
import type { Part } from './since/plan.ts'
import { scopesIn } from './since/scopes.ts'
import { followTransfer, isTransferred } from './since/transfers.ts'
import { followUndeleted } from './since/undeleted.ts'
import { innermost, isPatch, setsRecord, targetOf } from './since/whole-values.ts'

export function contextOf(
  caller: Caller,
  doc: Doc,
  { nowMs, driftMsMax }: Moment,
  view: Partial<Prepared>,
): WriteContext {
  const context = { node: caller.node, nowMicros: nowMs * 1000, driftMsMax, onRights: () => requireStoredActor(doc) }
  const { seenIds, past, converters, examples = new Examples(doc) } = view
  return { ...context, past, converters, examples, ...(seenIds && { seenIds }) }
}

interface Task {
  readonly type: DocumentType
  readonly op: Operation
  readonly view: Prepared
}

interface Made {
  readonly change: Uint8Array | undefined
  /** The operation as it took effect. */
  readonly effective: Operation
  readonly isOnCopy?: true
}

/** Applies an operation and returns its log entries: none for a no-op, several if its parts merge differently. */
export function entriesOf(
  caller: Caller,
  doc: Doc,
  task: Task,
  moment: Moment,
  onCreated?: (id: string) => void,
): NewEntry[] {
  const parts = task.view.nextParts?.() ?? [{ op: task.op, isOnCopy: false, isTransfer: false }]
  const made = Array.from(inBranch(task.view, parts), (part) =>
    changesOf(caller, doc, { ...task, ...part }, moment),
  ).flat()
  return made.flatMap(({ change, effective, isOnCopy }) => {
    const id = createdBy(effective)
    if (id !== undefined) onCreated?.(id)
    // A change belongs to the branch only if it depends on nothing that the author has not seen.
    const branch = isOnCopy || task.view.past === undefined ? task.view.branch : undefined
    return change === undefined ? [] : [{ change, attributes: entryAttributes(caller, effective, moment, branch) }]
  })
}

/** Moves a branch's parts to its copy, where later requests see them. Make each part before asking for the next. */
function* inBranch({ fitsCopy }: Prepared, parts: readonly Part[]): Generator<Part> {
  if (fitsCopy === undefined) return yield* parts
  for (const part of parts) {
    const edits = editsOf(part.op)
    if (part.isOnCopy || edits.every(fitsCopy)) yield { ...part, isOnCopy: true }
    else for (const op of edits) yield { ...part, op, isOnCopy: fitsCopy(op) }
  }
}

function changesOf(caller: Caller, doc: Doc, task: Task & Part, moment: Moment): Made[] {
  const { copy, split, unaffected } = task.view
  if (unaffected?.has(task.op)) {
    return [changePresent(caller, doc, { ...task, view: { ...seeingAll(task.view), seenIds: undefined } }, moment)]
  }
  const { newer, rest } = split?.(task.op) ?? { rest: task.op }
  const made: Made[] = []
  if (rest !== undefined) {
    const part = { ...task, op: rest }
    const merged = copy && task.isOnCopy ? changeBoth(caller, doc, copy, part, moment) : undefined
    made.push(...(merged ?? [changePresent(caller, doc, part, moment)]))
  }
  if (newer !== undefined && !isOutdatedSet(doc, task.type, newer, moment)) {
    made.push(changePresent(caller, doc, { ...task, op: newer, view: seeingAll(task.view) }, moment))
  }
  return made
}

/** Whether a device has edited a map's key after a `set` of it was made. Applying the `set` would ignore its date. */
function isOutdatedSet(doc: Doc, type: DocumentType, op: Operation, { madeAtMs }: Moment): boolean {
  const [map, { type: kind, key }] = [targetOf(doc, type, op), innermost(op)]
  const isSet = map instanceof OrMap && kind === 'set' && typeof key === 'string'
  return isSet && madeAtMs !== undefined && isEditedElsewhereAfter(map, key, madeAtMs * 1000)
}

/** Applies the operation to a copy at version `since`, then writes to `doc` any effects that merging would miss. */
function changeBoth(
  caller: Caller,
  doc: Doc,
  copy: OfflineCopy,
  task: Task & Part,
  moment: Moment,
): Made[] | undefined {
  const { type, op, view } = task
  const context = contextOf(caller, doc, moment, { converters: view.converters, examples: view.examples })
  const writes = mapErrors(() => [
    followUndeleted(doc, copy, scopesIn(copy.doc, type, op), context),
    ...(task.isTransfer && isTransferred(copy.doc, type, op)
      ? [followTransfer(doc, copy, targetOf(copy.doc, type, op), op, context)]
      : []),
  ])
  const made = changeCopy(caller, doc, copy, task, moment)
  if (made === undefined) return undefined
  const change = doc.change(() => {
    for (const write of writes) mapErrors(write)
  }, optionsOf(moment))
  return [made, { change, effective: { type: 'none' } }]
}

/** Returns a view that compares values with the current document. Path indices still refer to `since`. */
const seeingAll = (view: Prepared): Prepared => ({ ...view, observed: undefined, past: undefined })

function changePresent(caller: Caller, doc: Doc, { type, op, view }: Task, moment: Moment): Made {
  let effective = op
  const options = {
    ...(view.observed && { observed: view.observed }),
    ...(view.earlier && { author: RESTORE_AUTHOR }),
    ...optionsOf(moment),
  }
  const change = doc.change(() => {
    const context = contextOf(caller, doc, moment, view)
    if (view.earlier === undefined) effective = applyTo(doc, type, op, context)
    else restoreDocument(doc, view.earlier, context)
  }, options)
  return { change, effective }
}

/** Edits the copy at version `since`. Returns undefined if the operation needs newer state, such as a new element. */
function changeCopy(caller: Caller, doc: Doc, copy: OfflineCopy, task: Task, moment: Moment): Made | undefined {
  const { type, op, view } = task
  const { tests, rest } = splitTests(op)
  if (tests !== undefined) changePresent(caller, doc, { ...task, op: tests }, moment)
  const context: WriteContext = {
    ...contextOf(caller, doc, moment, { converters: view.converters, examples: view.examples }),
    // Makes the log record element ids instead of indices.
    ...(!isPatch(op) && { seenIds: (sequence) => ({ ids: new IdList(sequence) }) }),
    onRights: refuseRights,
    present: doc,
  }
  const made = copy.attempt((earlier) => applyTo(earlier, type, rest, context), optionsOf(moment))
  if ('result' in made)
    return { change: made.change, effective: tests === undefined ? made.result : op, isOnCopy: true }
  // Do not fall back to the current record: overwriting it would revert other users' edits.
  if (setsRecord(op) && targetOf(copy.doc, type, op) !== undefined) throw made.refusal
  return undefined
}

export function refuseRights(): never {
  const message =
    'the document has changed after the version in "since": read it again, or address the bounded counter with "path"'
  throw new OperationError('PRECONDITION_FAILED', message)
}

/** The id of the record or node that an operation has created. */
export function createdBy({ type, id, op }: Operation): string | undefined {
  if (type === 'update') return createdBy(op as Operation)
  return type === 'create' ? (id as string) : undefined
}
