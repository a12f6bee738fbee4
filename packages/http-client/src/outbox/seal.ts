/** Builds the next HTTP request from as many queued entries as can be batched. */
import type { Operation } from '@joinery/sync'
import type { Problem } from '../errors.ts'
import { idProblem } from '../http/id-problem.ts'
import { isSequenceType, refOf, unitsOf } from '../view/sequence.ts'
import { stamped } from '../view/stamp.ts'
import { EVERYTHING } from '../view/touches.ts'
import { type Batch, takeOperations, type WireOps } from './batch.ts'
import { branchOf } from './branch.ts'
import type { Outbox } from './outbox.ts'
import {
  type Base,
  type DocumentRecord,
  type Entry,
  isBlind,
  lengthOf,
  type OpsEntry,
  type Seal,
  sameBase,
} from './records.ts'
import { sequenceRequest } from './seal-sequence.ts'
import { movedProblem, moveQueue, unresolvedProblem } from './settle.ts'
import { buildsOnAccepted, effectiveSince, replacedByPut, touchedBy } from './since.ts'
import { orderWrites } from './write-order.ts'

/** An entry that cannot be sent: its document id is invalid in a URL, or it refers to a never-inserted element. */
export interface Unsendable {
  readonly entry: Entry
  readonly problem: Problem
}

/** Builds the next request. Returns undefined if the queue is empty. */
export function nextSeal(outbox: Outbox): Seal | Unsendable | undefined {
  const [first] = outbox.entries
  if (!first) return undefined
  const problem = idProblem(first.id)
  if (problem) return { entry: first, problem }
  const path = `/docs/${encodeURIComponent(first.id)}`
  if (first.kind === 'ops') return opsSeal(outbox, first, path)
  const idempotencyKey = keyOf(outbox, first.uid)
  const whole = { id: first.id, upTo: first.uid, touched: [EVERYTHING] }
  if (first.kind === 'remove') return { ...whole, request: { method: 'DELETE', path, idempotencyKey } }
  const { type, value, uid, since, madeAtMs } = first
  const dated = since && {
    madeAtMs,
    branch: branchOf(outbox),
    ...membersOf(replacedByPut(since, outbox.record(first.id))),
  }
  outbox.saveMeta()
  const request = { method: 'PUT', path, body: JSON.stringify({ type, value, ...dated }), idempotencyKey } as const
  if (!isSequenceType(type)) return { ...whole, request }
  const created = unitsOf(type, value).map((unit, index) => ({ ref: refOf(uid, index), value: unit }))
  return { ...whole, request, created }
}

function opsSeal(outbox: Outbox, first: OpsEntry, path: string): Seal | Unsendable | undefined {
  const record = outbox.record(first.id)
  const batch = batchOf(outbox, first, record)
  const { own, newer } = record ?? {}
  // Without a branch, no version contains this client's accepted requests but not the edits of others.
  if (own && newer && !first.branch && batch.entries.some((entry) => buildsOnAccepted(entry, own.touched))) {
    moveQueue(outbox, { id: first.id, type: first.type, ...newer.base, value: newer.value }, movedProblem())
    return nextSeal(outbox)
  }
  orderWrites(outbox, first.id)
  const wire = isSequenceType(first.type)
    ? sequenceRequest(first.type, batch, record, outbox.limits)
    : plainRequest(batch, outbox)
  if (!wire) return { entry: first, problem: unresolvedProblem() }
  const { since } = batch
  const body = JSON.stringify({
    ...membersOf(since),
    branch: first.branch,
    madeAtMs: wire.madeAtMs,
    type: first.type,
    ops: wire.ops,
  })
  const query = isSequenceType(first.type) ? '?ids=true' : ''
  const idempotencyKey = keyOf(outbox, wire.upTo)
  const touched = [...new Set(batch.entries.flatMap((entry) => touchedBy(entry)))]
  return {
    id: first.id,
    upTo: wire.upTo,
    touched,
    request: { method: 'POST', path: `${path}/ops${query}`, body, idempotencyKey },
    ...(wire.created && { created: wire.created }),
  }
}

const membersOf = (since: Base) =>
  !isBlind(since) && { since: since.version, storeId: since.storeId, incarnation: since.incarnation }

function keyOf({ meta }: Outbox, uid: number): string {
  return `${meta.nodeId}:${uid + meta.shift}`
}

/** Returns the leading queue entries that target the same document and share a base version. */
function batchOf(outbox: Outbox, first: OpsEntry, record: DocumentRecord | undefined): Batch {
  const since = effectiveSince(first, record)
  const entries = [first]
  let count = lengthOf(first)
  for (const entry of outbox.entries.slice(1, outbox.limits.requestOpsMax)) {
    if (first.alone || entry.kind !== 'ops' || entry.alone) break
    if (entry.id !== first.id || entry.type !== first.type || entry.branch !== first.branch) break
    if (!entry.madeAtMs !== !first.madeAtMs) break
    // These operations must not travel under a new key.
    if (entry.uid - 1 === outbox.meta.uncertainUpTo) break
    if (!sameBase(effectiveSince(entry, record), since)) break
    count += lengthOf(entry)
    if (count > outbox.limits.requestOpsMax) break
    entries.push(entry)
  }
  return { entries, since }
}

function plainRequest(batch: Batch, { limits }: Outbox): WireOps | undefined {
  const ops: Operation[] = []
  const times: number[] = []
  const upTo = takeOperations(batch, limits, ops, (op, _, { type, micros, madeAtMs, branch, moved }) => {
    // A date wins against all that the request claims to have seen. If that is too much, only timestamps can decide.
    const isExact = madeAtMs && branch && !moved && !isBlind(batch.since)
    if (madeAtMs) times.push(madeAtMs)
    return ops.push(isExact ? op : stamped(type, op, micros)) > 0
  })
  return upTo === undefined ? undefined : { ops, upTo, madeAtMs: new Set(times).size > 1 ? times : times[0] }
}
