/** Updates the outbox with the server's response to the in-flight request. The caller must commit the changes. */
import type { JsonValue } from '@joinery/core'
import { isSameJson } from '@joinery/core/internal'
import type { Problem } from '../errors.ts'
import { refusedError } from '../http/failure.ts'
import { rebaseEntries } from '../rebase/entries.ts'
import type { DocumentState, DocumentValue } from '../types.ts'
import { buildView } from '../view/document-view.ts'
import { unpackIds } from '../view/packed-ids.ts'
import { resolveCreated } from '../view/resolve.ts'
import { isRef, isSequenceType, unitsOf } from '../view/sequence.ts'
import { countsBelowId, overwritesEdit } from '../view/unchanged.ts'
import { branchFor } from './branch.ts'
import { baseOf, learn, learnDeleted, learnNewer } from './learn.ts'
import type { Outbox } from './outbox.ts'
import { type Base, type DocumentRecord, type Entry, handleOf, isBlind, type OpsEntry, type Seal } from './records.ts'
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
  /** The earlier version to which the server applied a request that names none, because of its date. */
  readonly since?: number | undefined
}

/** Dequeues a request that the server has stored, and caches the resulting state. */
export function accept(outbox: Outbox, seal: Seal, response: Accepted): void {
  const { state, value, ids, later, isMerged, since } = response
  const before = outbox.record(seal.id)
  outbox.seal = undefined
  orderWrites(outbox, seal.id)
  const accepted = sealedOperations(outbox, seal)
  const expected =
    since === undefined
      ? undefined
      : buildView(
          before,
          sealedEntries(outbox, seal)
            .filter(({ kind }) => kind === 'put')
            .concat(accepted),
        )
  dequeue(outbox, seal, state)
  nameCreated(outbox, seal, before, !ids && later ? later : { value, ids })
  if (value === undefined) learnDeleted(outbox, state)
  else {
    const touched = [...new Set([...(before?.own?.touched ?? []), ...seal.touched])]
    // A request without `since` has seen the whole document as of its date, and so have those that build on it.
    const isWhole = accepted.every((entry) => isBlind(entry.since))
    const seen = { ...state, version: since ?? state.version }
    const own = {
      base: baseOf(state),
      since: isWhole ? baseOf(seen) : accepted[0]?.branch ? accepted[0].since : undefined,
      touched: touched.length > TOUCHED_MAX ? ['*'] : touched,
      aloneSince: before && isMerged === false ? aloneSince(before, state) : undefined,
    }
    const kept = outbox.queueOf(seal.id).ops > 0 ? own : undefined
    // Queued positions refer to the value without the edits that the server has merged.
    if (expected?.kind === 'tree') learn(outbox, { state: seen, value: expected.tree, force: true })
    const isExpected = isWhole ? !expected : isMerged === false && !before?.newer
    learn(outbox, { state, value, ids, own: kept, accepted: expected ? [] : accepted, isExpected })
    if (later) learn(outbox, { state: later, value: later.value, ids: later.ids, own: kept })
    if (isWhole) continueFrom(outbox, state, baseOf(seen))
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

/**
 * Gives a base version to the entries that were queued without one, or behind a PUT.
 * @param seen the version on which their branch is based, if it is known.
 */
export function continueFrom(outbox: Outbox, state: DocumentState, seen?: Base): void {
  for (const entry of outbox.queueOf(state.id).leading()) {
    if (!entry.branch && entry.type !== 'doc' && entry.type !== 'ormap') return
    entry.moved = !seen || isBlind(entry.since)
    entry.since = (entry.branch && seen) || baseOf(state)
    outbox.saveEntry(entry)
  }
}

function dequeue(outbox: Outbox, seal: Seal, state: DocumentState): void {
  for (const entry of sealedEntries(outbox, seal)) {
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
  if (!created || created.length === 0 || value === undefined || !ids) return
  const waiting = outbox
    .entriesOf(id)
    .filter((entry): entry is OpsEntry => entry.kind === 'ops' && isSequenceType(entry.type))
  if (waiting.length === 0) return
  const units = unitsOf((waiting[0] as OpsEntry).type as 'rga' | 'text', value)
  const known = new Set(!before?.ids ? [] : unpackIds(before.ids))
  const names = resolveCreated(created, { ids, units }, known)
  if (!names) return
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
export function sealedEntries(outbox: Outbox, { upTo }: Seal): Entry[] {
  const end = outbox.entries.findIndex(({ uid }) => uid > upTo)
  return outbox.entries.slice(0, end < 0 ? undefined : end)
}

/**
 * Handles a refused request. A single entry moves to the refused list. The entries of a batch are resent one by one to
 * find the one at fault.
 */
export function refuseSealed(outbox: Outbox, seal: Seal, problem: Problem): void {
  const entries = sealedEntries(outbox, seal)
  outbox.seal = undefined
  const [first, second] = entries
  if (!first) return
  if (!second) {
    setAside(outbox, first, problem)
    if (first.kind === 'ops') correctPositions(outbox, first)
    return
  }
  for (const entry of entries) {
    entry.alone = true
    outbox.saveEntry(entry)
  }
}

/** Corrects the entries whose positions count the effects of a refused one, or else sets them aside. */
function correctPositions(outbox: Outbox, refused: OpsEntry): void {
  const record = outbox.record(refused.id)
  const queue = outbox.queueOf(refused.id)
  if (!record || queue.premises.length === 0) return
  const entries = [...queue.leading()]
  const rebased = rebaseEntries(entries, [record, [refused]], record)
  for (const entry of entries) {
    const ops = rebased.get(entry)
    if (!ops) setAside(outbox, entry, movedProblem())
    else outbox.saveEntry(Object.assign(entry, { ops }, entry.shown && { shown: undefined, since: record.base }))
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
  learnNewer(outbox, entry.id)
  outbox.invalidate(entry.id)
}

/** Returns the error details for an entry that refers to an element that was never inserted. */
export function unresolvedProblem(): Problem {
  return { code: 'CLIENT_UNRESOLVED', status: 0, detail: 'the request refers to an element that was never inserted' }
}

export function movedProblem(): Problem {
  return {
    ...unresolvedProblem(),
    detail: 'the elements at these positions have changed; discard the request and edit again',
  }
}

/** Error codes meaning that the client's base version is no longer valid on the server. */
export const RESETS: ReadonlySet<string> = new Set([
  'STORE_MISMATCH',
  'INCARNATION_MISMATCH',
  'SINCE_COMPACTED',
  'SINCE_UNKNOWN',
])

/**
 * Bases a document's queue on the current version, because the server cannot reproduce what its author saw. Entries
 * that would mean something else there are set aside, as are edits of an incarnation that has since been deleted.
 */
export function moveQueue(outbox: Outbox, now: DocumentValue, problem: Problem): void {
  outbox.seal = undefined
  const old = outbox.record(now.id)
  learn(outbox, { state: now, value: now.value, ids: now.ids, force: true })
  const record = outbox.record(now.id) as DocumentRecord
  const entries = [...outbox.queueOf(now.id).leading()]
  const isReset = RESETS.has(problem.code)
  const rebased = rebaseEntries(entries, [old, []], record, (op, moved, ...values) => {
    if (overwritesEdit(op, ...values)) return false
    return !isReset || (isSameJson({ count: 1, ...op }, { count: 1, ...moved }) && !countsBelowId(op, ...values))
  })
  const keepsLog = !isReset || problem.code === 'SINCE_COMPACTED'
  for (const [index, entry] of entries.entries()) {
    const reissued = (entry.reissued ?? 0) + Number(isReset && index === 0)
    const isOver = problem.code === 'INCARNATION_MISMATCH' && entry.since.incarnation !== now.incarnation
    const isLost = !rebased.has(entry) || (entry.positional && (!keepsLog || isSequenceType(entry.type)))
    if (isOver || (isLost && !isBlind(entry.since)) || reissued > outbox.limits.reissuesMax)
      setAside(outbox, entry, problem)
    else if (!isBlind(entry.since) || old) {
      entry.branch = branchFor(outbox, entry.type)
      outbox.saveEntry(
        Object.assign(entry, { ops: rebased.get(entry), shown: undefined, since: record.base, reissued, moved: true }),
      )
    }
  }
  outbox.saveMeta()
  outbox.invalidate(now.id)
}

/** Shifts all queued timestamps to correct clock skew. Returns false if this request was already corrected. */
export function restamp(outbox: Outbox, seal: Seal, serverMs: number): boolean {
  const sealed = sealedEntries(outbox, seal).filter((entry): entry is OpsEntry => entry.kind === 'ops')
  if (sealed.length === 0 || sealed.some(({ restamped }) => restamped)) return false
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
