/** Updates the outbox with the server's response to the in-flight request. The caller must commit the changes. */
import type { JsonValue } from '@joinery/core'
import type { Problem } from '../errors.ts'
import { refusedError } from '../http/failure.ts'
import { type FormerView, followPut, rebaseQueue } from '../rebase/queue.ts'
import { needsItsVersion } from '../rebase/reissue.ts'
import type { DocumentState, DocumentValue } from '../types.ts'
import { unpackIds } from '../view/packed-ids.ts'
import { resolveCreated } from '../view/resolve.ts'
import { isRef, isSequenceType, unitsOf } from '../view/sequence.ts'
import { baseOf, learn, learnDeleted } from './learn.ts'
import type { Outbox } from './outbox.ts'
import { type DocumentRecord, type Entry, handleOf, type OpsEntry, type Seal } from './records.ts'
import { aloneSince } from './since.ts'
import { ON_ARRIVAL, orderWrites } from './write-order.ts'

/** Maximum number of modified keys tracked per document. Beyond this, the whole document counts as modified. */
const TOUCHED_MAX = 10_000

export interface Accepted {
  readonly state: DocumentState
  /** The document right after the request; undefined after a deletion. */
  readonly value: JsonValue | undefined
  readonly ids: readonly string[] | undefined
  /** A newer document state, fetched after the request. */
  readonly later?: DocumentValue | undefined
  /** Whether others have written since the request's base version. */
  readonly isMerged?: boolean
}

/** Dequeues a request that the server has stored, and caches the resulting state. */
export function accept(outbox: Outbox, seal: Seal, { state, value, ids, later, isMerged }: Accepted): void {
  const before = outbox.record(seal.id)
  outbox.seal = undefined
  orderWrites(outbox, outbox.entriesOf(seal.id), seal.upTo)
  const settled = sealedOperations(outbox, seal)
  dequeue(outbox, seal, state)
  nameCreated(outbox, seal, before, ids === undefined && later !== undefined ? later : { value, ids })
  if (value === undefined) learnDeleted(outbox, state)
  else {
    const touched = [...new Set([...(before?.own?.touched ?? []), ...seal.touched])]
    const own = {
      base: baseOf(state),
      touched: touched.length > TOUCHED_MAX ? ['*'] : touched,
      aloneSince: before && isMerged === false ? aloneSince(before, state) : undefined,
    }
    const isAwaited = outbox.entries.some(({ id, kind }) => id === seal.id && kind === 'ops')
    learn(outbox, { state, value, ids, own: isAwaited ? own : undefined })
    if (later !== undefined)
      learn(outbox, { state: later, value: later.value, ids: later.ids, own: isAwaited ? own : undefined })
    if (seal.request.method === 'PUT') followPut(outbox, outbox.record(seal.id) as DocumentRecord)
    else rebase(outbox, seal.id, { record: before, settled, isUnchanged: !isMerged })
  }
  outbox.invalidate(seal.id)
}

/** Returns the operations of a request, which may end within an entry. */
function sealedOperations(outbox: Outbox, seal: Seal): OpsEntry[] {
  return sealedEntries(outbox, seal).flatMap((entry) => {
    const end = seal.upTo - entry.uid + 1
    return entry.kind === 'ops' ? [{ ...entry, ops: entry.ops.slice(0, end), shown: entry.shown?.slice(0, end) }] : []
  })
}

/** Translates the queued positions to the known value, and sets aside the entries for which that is impossible. */
export function rebase(outbox: Outbox, id: string, former: FormerView): void {
  const detail = 'the elements at these positions have changed; discard the request and edit again'
  for (const entry of rebaseQueue(outbox, id, former)) setAside(outbox, entry, { ...unresolvedProblem(), detail })
}

function dequeue(outbox: Outbox, seal: Seal, state: DocumentState): void {
  for (const entry of [...outbox.entries]) {
    if (entry.uid > seal.upTo) return
    const handle = handleOf(entry)
    if (handle <= seal.upTo) {
      outbox.dropEntry(entry)
      outbox.takeWaiter(handle)?.resolve(state)
    } else if (entry.kind === 'ops') outbox.trimEntry(entry, seal.upTo - entry.uid + 1)
  }
}

/** Updates queued operations: replaces temporary references to newly inserted elements with server-assigned ids. */
function nameCreated(
  outbox: Outbox,
  { id, created }: Seal,
  before: DocumentRecord | undefined,
  { value, ids }: { readonly value?: JsonValue | undefined; readonly ids?: readonly string[] | undefined },
): void {
  if (created === undefined || created.length === 0 || value === undefined || ids === undefined) return
  const waiting = outbox
    .entriesOf(id)
    .filter((entry): entry is OpsEntry => entry.kind === 'ops' && isSequenceType(entry.type))
  if (waiting.length === 0) return
  const units = unitsOf((waiting[0] as OpsEntry).type as 'rga' | 'text', value)
  const known = new Set(before?.ids === undefined ? [] : unpackIds(before.ids))
  const names = resolveCreated(created, { ids, units }, known)
  if (names === undefined) return
  const nameOf = (ref: JsonValue | undefined): JsonValue => names.get(ref as string) ?? (ref as JsonValue)
  for (const entry of waiting) {
    if (!JSON.stringify(entry.ops).includes('~')) continue
    entry.ops = entry.ops.map((op) => {
      if (typeof op.after === 'string' && isRef(op.after)) return { ...op, after: nameOf(op.after) }
      return Array.isArray(op.ids) ? { ...op, ids: op.ids.map(nameOf) } : op
    })
    outbox.saveEntry(entry)
  }
}

/** Returns the queue entries that the in-flight request contains. */
export function sealedEntries(outbox: Outbox, { id, upTo }: Seal): Entry[] {
  return outbox.entries.filter((entry) => entry.id === id && entry.uid <= upTo)
}

/**
 * Handles a refused request. A single entry moves to the refused list. The entries of a batch are resent one by one to
 * find the one at fault.
 */
export function refuseSealed(outbox: Outbox, seal: Seal, problem: Problem): void {
  const entries = sealedEntries(outbox, seal)
  outbox.seal = undefined
  const [first, second] = entries
  if (first === undefined) return
  if (second === undefined) {
    setAside(outbox, first, problem)
    if (first.kind === 'ops') rebase(outbox, seal.id, { record: outbox.record(seal.id), settled: [first] })
    return
  }
  for (const entry of entries) {
    entry.alone = true
    outbox.saveEntry(entry)
  }
}

/** Lists a request as refused instead of resending it, because the server may already have stored it. */
export function refuseUncertain(outbox: Outbox, seal: Seal, problem: Problem): void {
  outbox.seal = undefined
  for (const entry of sealedEntries(outbox, seal)) setAside(outbox, entry, problem)
}

/** Moves an entry from the queue to the refused list and rejects its `saved()` promise. */
export function setAside(outbox: Outbox, entry: Entry, problem: Problem): void {
  const handle = handleOf(entry)
  outbox.dropEntry(entry)
  outbox.addRefused({ entry, problem, atMs: outbox.host.nowMs() })
  outbox.takeWaiter(handle)?.reject(refusedError(problem))
  outbox.invalidate(entry.id)
}

/** Returns the error details for an entry that refers to an element that was never inserted. */
export function unresolvedProblem(): Problem {
  return { code: 'CLIENT_UNRESOLVED', status: 0, detail: 'the request refers to an element that was never inserted' }
}

/** Error codes meaning that the client's base version is no longer valid on the server. */
export const RESETS: ReadonlySet<string> = new Set([
  'STORE_MISMATCH',
  'INCARNATION_MISMATCH',
  'SINCE_COMPACTED',
  'SINCE_UNKNOWN',
])

/**
 * Rebases queued entries onto the server's current state after a reset. Operations that refer to elements, keys or ids
 * are resent against the new version. Positional operations have lost their meaning and move to the refused list, as do
 * edits to an incarnation that has since been deleted.
 */
export function startOver(outbox: Outbox, seal: Seal, problem: Problem, now: DocumentValue): void {
  outbox.seal = undefined
  const old = outbox.record(seal.id)
  learn(outbox, { state: now, value: now.value, ids: now.ids, force: true })
  const base = baseOf(now)
  for (const entry of outbox.entriesOf(seal.id)) {
    // Entries after a queued PUT or DELETE do not depend on the old base version.
    if (entry.kind !== 'ops') break
    const reissued = (entry.reissued ?? 0) + 1
    const isOver = problem.code === 'INCARNATION_MISMATCH' && entry.since.incarnation !== base.incarnation
    const isLost = entry.since.version > 0 && needsItsVersion(entry, old, now.value)
    if (isOver || isLost || reissued > outbox.limits.reissuesMax) {
      setAside(outbox, entry, problem)
      continue
    }
    if (entry.since.version === 0 && old === undefined) continue
    entry.since = base
    entry.shown = undefined
    entry.reissued = reissued
    outbox.saveEntry(entry)
  }
  outbox.invalidate(seal.id)
}

/** Shifts all queued timestamps to correct clock skew. Returns false if this request was already corrected. */
export function restamp(outbox: Outbox, seal: Seal, serverMs: number): boolean {
  const sealed = sealedEntries(outbox, seal).filter((entry): entry is OpsEntry => entry.kind === 'ops')
  if (sealed.length === 0 || sealed.some(({ restamped }) => restamped === true)) return false
  const { meta, host } = outbox
  const offsetMs = serverMs - host.nowMs()
  const shiftMicros = Math.round((offsetMs - meta.offsetMs) * 1000)
  meta.offsetMs = offsetMs
  meta.lastMicros = 0
  for (const entry of outbox.entries) {
    if (entry.kind !== 'ops') continue
    // Cap at the server's time, in case the local clock was corrected after the entry was queued.
    const shifted = Math.min(Math.max(1, entry.micros + shiftMicros), Math.floor(serverMs * 1000))
    if (entry.micros !== ON_ARRIVAL) entry.micros = shifted
    meta.lastMicros = Math.max(meta.lastMicros, entry.micros)
    if (sealed.includes(entry)) entry.restamped = true
    outbox.saveEntry(entry)
  }
  outbox.saveMeta()
  outbox.seal = undefined
  return true
}

/** Shifts the wire sequence numbers past the highest one that the server has seen from this node. */
export function renumber(outbox: Outbox, highest: number): void {
  const { meta, entries } = outbox
  const first = entries[0]?.uid ?? meta.nextUid
  meta.shift = Math.max(meta.shift + 1, highest + 1 - first)
  outbox.saveMeta()
  outbox.seal = undefined
}
