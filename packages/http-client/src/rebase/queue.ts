/** Keeps the queued positions in a `doc` or `ormap` pointing at the same elements when the known value changes. */
import type { Operation } from '@joinery/sync'
import type { Outbox } from '../outbox/outbox.ts'
import { type DocumentRecord, type OpsEntry, sameBase } from '../outbox/records.ts'
import { effectiveSince } from '../outbox/since.ts'
import { buildView, type DocumentView, previewOperation, viewOf } from '../view/document-view.ts'
import { hasPosition, rebaseOperation } from './operation.ts'

type TreeView = Extract<DocumentView, { kind: 'tree' }>

/** What the queued positions refer to: a former record, with the operations that have since left the queue. */
export interface FormerView {
  readonly record: DocumentRecord | undefined
  readonly ops: readonly Operation[]
  /** Whether the current record differs from that only by this client's request. */
  readonly isUnchanged?: boolean
}

/** Moves the queued positions to the current record. Returns the entries whose targets cannot be identified. */
export function rebaseQueue(outbox: Outbox, id: string, { record, ops, isUnchanged }: FormerView): OpsEntry[] {
  const now = outbox.record(id)
  if (now === undefined || now.deleted || (now.type !== 'doc' && now.type !== 'ormap')) return []
  if (record?.base.incarnation !== now.base.incarnation || record.base.storeId !== now.base.storeId) return []
  const entries = leadingEntries(outbox, id)
  const due = new Set(entries.filter((entry) => sameBase(entry.since, record.base) && entry.ops.some(hasPosition)))
  if (due.size === 0 || (!isUnchanged && canKeepVersion(outbox, entries, ops))) return []
  const lost = isUnchanged ? [] : translate(entries, due, viewAfter(record, ops), now)
  for (const entry of due) {
    entry.since = now.base
    outbox.saveEntry(entry)
  }
  outbox.invalidate(id)
  return lost
}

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

const fieldOf = ({ path, key }: Operation): unknown => (Array.isArray(path) ? path[0] : key)

/** Whether the server can resolve the positions exactly: they share one request, and do not build on `earlier`. */
function canKeepVersion(outbox: Outbox, entries: readonly OpsEntry[], earlier: readonly Operation[]): boolean {
  const ops = entries.flatMap((entry) => entry.ops)
  const written = new Set(earlier.map(fieldOf))
  const buildsOnEarlier = (op: Operation) => written.has(fieldOf(op)) || (written.size > 0 && fieldOf(op) === undefined)
  if (written.has(undefined) || ops.some(buildsOnEarlier)) return false
  const first = entries[0] as OpsEntry
  const at = outbox.entries.indexOf(first)
  const joinsFirst = (entry: OpsEntry, i: number) =>
    outbox.entries[at + i] === entry &&
    !entry.alone &&
    sameBase(effectiveSince(entry, outbox.record(entry.id)), first.since)
  const { requestOpsMax, requestBytesMax } = outbox.limits
  return entries.every(joinsFirst) && ops.length <= requestOpsMax && JSON.stringify(ops).length <= requestBytesMax
}

function viewAfter({ type, value }: DocumentRecord, ops: readonly Operation[]): TreeView {
  const view = viewOf(type, value) as TreeView
  for (const op of ops) previewOperation(view, op)
  return view
}

/** Replays the entries on both values, and translates each operation of the `due` ones on the way. */
function translate(entries: readonly OpsEntry[], due: ReadonlySet<OpsEntry>, before: TreeView, now: DocumentRecord) {
  const kept: OpsEntry[] = []
  const lost: OpsEntry[] = []
  let after = viewAfter(now, [])
  for (const entry of entries) {
    const ops = entry.ops.flatMap((op) => {
      const rebased = due.has(entry) ? rebaseOperation(op, before.tree, after.tree) : op
      previewOperation(before, op)
      if (rebased !== undefined) previewOperation(after, rebased)
      return rebased === undefined ? [] : [rebased]
    })
    if (ops.length === entry.ops.length) kept.push(Object.assign(entry, { ops }))
    else {
      lost.push(entry)
      if (ops.length > 0) after = buildView(now, kept) as TreeView
    }
  }
  return lost
}
