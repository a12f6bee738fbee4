/** Writes a whole document. A PUT that was queued keeps what others have written since it was made. */
import { Doc } from '@joinery/core'
import type { NewEntry, Store } from '@joinery/sync'
import type { ApplyPut, PutTask } from '../api/content.ts'
import { entryAttributes, entryOf, type Moment, optionsOf } from '../api/entries.ts'
import type { ExistingDocument } from '../documents/loaded-document.ts'
import { refuseSince } from '../documents/since.ts'
import type { PutRequest } from '../types.ts'
import { contextOf, refuseRights } from './entries.ts'
import { partsOf } from './parts.ts'
import { convertersFor } from './prepare.ts'
import { Examples } from './records/examples.ts'
import { put } from './records/operations.ts'
import { restoreDocument } from './records/restore.ts'
import type { ConverterSource } from './rich-text/convert.ts'
import type { Branches } from './since/branches.ts'
import { oldestLoadable, otherPuts, versionWhenMade } from './since/dated.ts'
import { OfflineCopy } from './since/offline-copy.ts'

interface Sources extends ConverterSource {
  readonly store: Store
  readonly branches: Branches
  readonly nowMs: () => number
}

export async function preparePut(sources: Sources, task: PutTask): Promise<ApplyPut> {
  const { caller, doc, existing, request, declared } = task
  const { type, value, branch } = request
  const op = { type: 'put', value }
  const converters = await convertersFor(sources, value)
  const merge = existing && (await mergeOf(sources, existing, request))
  return (moment) => {
    const context = contextOf(caller, doc, moment, { converters, examples: new Examples(doc, declared) })
    if (merge === undefined) {
      return { entries: [entryOf(caller, doc, op, { ...moment, branch }, () => put(doc, type, value, context))] }
    }
    const { copy, since, isReplaced } = merge
    const before = isReplaced ? Doc.load(partsOf(doc), { actor: doc.actor }) : undefined
    const onCopy = { ...context, onRights: refuseRights, present: doc }
    const made = copy.attempt((seen) => put(seen, type, value, onCopy), { ...optionsOf(moment), evenIfEmpty: true })
    if ('refusal' in made) throw made.refusal
    const entry: NewEntry = {
      change: made.change as Uint8Array,
      attributes: entryAttributes(caller, op, moment, branch),
    }
    if (before === undefined) return { entries: [entry], since }
    // The PUT is stored and then reverted, because later requests of its branch refer to what it wrote.
    const now: Moment = { nowMs: moment.nowMs, driftMsMax: moment.driftMsMax }
    const revert = entryOf(caller, doc, { type: 'none' }, now, () => restoreDocument(doc, before, context))
    return { entries: [entry, revert], since }
  }
}

interface Merge {
  /** The document at `since`, with the earlier requests of the branch. */
  readonly copy: OfflineCopy
  readonly since: number
  /** Whether somebody else has made a later PUT. */
  readonly isReplaced: boolean
}

/** Returns undefined if nobody else has written since the PUT was made. Throws `SINCE_COMPACTED`. */
async function mergeOf(
  { store, branches, nowMs }: Sources,
  existing: ExistingDocument,
  { since: read, branch, madeAtMs }: PutRequest,
): Promise<Merge | undefined> {
  if (madeAtMs === undefined || branch === undefined) return undefined
  const { head, doc } = existing
  const { storeId } = store.identity
  const isKnown = (read?.storeId ?? storeId) === storeId && (read?.incarnation ?? head.incarnation) === head.incarnation
  const seen = isKnown ? (read?.version ?? 0) : 0
  const after = await versionWhenMade(store, head, { madeAtMs, nowMs: nowMs(), seen })
  if (after === head.version) return undefined
  const { earlier: since, hasLater: isReplaced } = await otherPuts(store, head, { after, branch, madeAtMs })
  // The compacted history may have newer edits, which the PUT would erase.
  const mayErase = seen > 0 && seen < since && since === oldestLoadable(head) && !isReplaced
  if (mayErase) refuseSince('SINCE_COMPACTED', existing, storeId)
  const opened = await branches.open(existing, branch, since)
  if (opened?.seen === undefined) return undefined
  opened.copy = new OfflineCopy(doc, opened.seen, { previous: opened.copy })
  return { copy: opened.copy, since, isReplaced }
}
