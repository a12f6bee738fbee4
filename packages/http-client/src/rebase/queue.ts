/**
 * Keeps the queued positions in a `doc` or `ormap` pointing at the same elements when the known value changes. The view
 * always needs the translated positions. The server gets the original ones if possible, as it resolves those exactly.
 */
import type { Operation } from '@joinery/sync'
import type { Outbox } from '../outbox/outbox.ts'
import { type DocumentRecord, type OpsEntry, sameBase, shownOps } from '../outbox/records.ts'
import { effectiveSince } from '../outbox/since.ts'
import { buildView, type DocumentView, previewOperation } from '../view/document-view.ts'
import { dependenceOn } from './builds-on.ts'
import { hasPosition, rebaseOperation } from './operation.ts'

type TreeView = Extract<DocumentView, { kind: 'tree' }>

/** What the view was built from: a former record, and the entries that have since left the queue. */
export interface FormerView {
  readonly record: DocumentRecord | undefined
  readonly settled: readonly OpsEntry[]
  /** Whether the current record differs from the former one only by those entries. */
  readonly isUnchanged?: boolean
}

/** Moves the queued positions to the current record. Returns the entries that can no longer be sent. */
export function rebaseQueue(outbox: Outbox, id: string, { record, settled, isUnchanged }: FormerView): OpsEntry[] {
  const now = outbox.record(id)
  if (now === undefined || now.deleted || (now.type !== 'doc' && now.type !== 'ormap')) return []
  if (record?.base.incarnation !== now.base.incarnation || record.base.storeId !== now.base.storeId) return []
  const entries = leadingEntries(outbox, id).filter(({ type }) => type === now.type)
  const due = entries.filter((entry) => entry.shown || (!isUnchanged && hasCurrentPositions(entry, record)))
  if (due.length === 0 || record.deleted || settled.some(({ type }) => type !== now.type)) return []
  const buildsOn = dependenceOn(settled.flatMap(bothForms), record.value)
  const moving = due.filter((entry) => bothForms(entry).some(buildsOn))
  for (const entry of due) entry.since = effectiveSince(entry, record)
  if (!isUnchanged) translate(entries, new Set(due), buildView(record, settled) as TreeView, now)
  for (const entry of moving.filter((each) => !isLost(each))) {
    Object.assign(entry, { ops: shownOps(entry), since: now.base, shown: undefined })
  }
  for (const entry of isUnchanged ? moving : due) outbox.saveEntry(entry)
  outbox.invalidate(id)
  return moving.filter(isLost)
}

const hasCurrentPositions = (entry: OpsEntry, record: DocumentRecord): boolean =>
  entry.ops.some(hasPosition) && sameBase(effectiveSince(entry, record), record.base)

const bothForms = ({ ops, shown = [] }: OpsEntry): Operation[] => [...ops, ...shown]
const isLost = ({ shown }: OpsEntry): boolean => shown?.length === 0

/** Bases the operations that follow an accepted PUT on its version. */
export function followPut(outbox: Outbox, { id, type, base }: DocumentRecord): void {
  if (type !== 'doc' && type !== 'ormap') return
  for (const entry of leadingEntries(outbox, id)) {
    entry.since = base
    outbox.saveEntry(entry)
  }
}

/** Returns the entries before the next PUT or DELETE. Later ones do not depend on the known value. */
function leadingEntries(outbox: Outbox, id: string): OpsEntry[] {
  const entries = outbox.entriesOf(id)
  const end = entries.findIndex(({ kind }) => kind !== 'ops')
  return (end < 0 ? entries : entries.slice(0, end)) as OpsEntry[]
}

/** Replays the entries on both values, and sets `shown` of the `due` ones on the way. */
function translate(entries: readonly OpsEntry[], due: ReadonlySet<OpsEntry>, before: TreeView, now: DocumentRecord) {
  let after = buildView(now, []) as TreeView
  for (const [i, entry] of entries.entries()) {
    const ops = shownOps(entry).flatMap((op) => {
      const rebased = due.has(entry) ? rebaseOperation(op, before.tree, after.tree) : op
      previewOperation(before, op)
      if (rebased !== undefined) previewOperation(after, rebased)
      return rebased === undefined ? [] : [rebased]
    })
    const isWhole = ops.length === entry.ops.length
    if (due.has(entry)) entry.shown = isWhole ? ops : []
    if (!isWhole && ops.length > 0) after = buildView(now, entries.slice(0, i)) as TreeView
  }
}
