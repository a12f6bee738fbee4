/** Queues requests: validates and numbers them, translates positions to ids, and updates the view immediately. */
import { CoreError, type JsonValue, normalizeJson } from '@joinery/core'
import { type DocumentType, documentTypes, type Operation, OperationError } from '@joinery/sync'
import { ClientError, refuse } from '../errors.ts'
import { applyToView, viewOf, viewOfPut } from '../view/document-view.ts'
import { hasIndex } from '../view/positions.ts'
import { translate } from '../view/sequence.ts'
import { stamped } from '../view/stamp.ts'
import { branchFor } from './branch.ts'
import type { Outbox } from './outbox.ts'
import { type Base, type Entry, handleOf, NOTHING_SEEN, type OpsEntry } from './records.ts'

export interface Pushed {
  readonly handle: number
  readonly durable: Promise<void>
}

/** Queues all operations or none. Throws `CLIENT_ARGUMENT`, `CLIENT_OP_INVALID` or `CLIENT_QUEUE_FULL`. */
export function pushOps(outbox: Outbox, id: string, type: DocumentType, given: readonly Operation[]): Pushed {
  requireType(type)
  if (!Array.isArray(given) || given.length === 0) refuse('CLIENT_ARGUMENT', 'operations must be a non-empty array')
  const ops = given.map((op) => checked(() => normalizeJson(op), 'CLIENT_OP_INVALID'))
  requireRoom(outbox, ops.length, JSON.stringify(ops).length)
  const entry: OpsEntry = {
    kind: 'ops',
    uid: outbox.meta.nextUid,
    id,
    type,
    ops: [],
    madeAtMs: nowOf(outbox),
    micros: nextMicros(outbox),
    since: sinceOf(outbox, id),
    branch: outbox.queueOf(id).unbranched > 0 ? undefined : branchFor(outbox, type),
  }
  // The operations modify the view before they are queued, so discard the view if one of them is invalid.
  try {
    entry.ops = ops.map((op, index) => showOne(outbox, entry, op, index))
  } catch (error) {
    outbox.invalidate(id)
    throw error
  }
  return enqueue(outbox, entry)
}

function showOne(outbox: Outbox, entry: OpsEntry, op: Operation, index: number): Operation {
  const { id, type } = entry
  let view = outbox.view(id)
  if (view && view.type !== type) {
    refuse('CLIENT_OP_INVALID', `the document has type "${view.type}", not "${type}"`)
  }
  if (!view) {
    view = viewOf(type, undefined)
    outbox.show(id, view)
  }
  let kept = op
  if (view.kind === 'sequence') {
    const translated = translate(view.sequence, op)
    kept = translated.op
    if (translated.positional) entry.positional = true
  } else if (hasIndex(op)) entry.positional = true
  const target = view
  try {
    checked(() => applyToView(target, stamped(type, kept, entry.micros), entry.uid + index), 'CLIENT_OP_INVALID')
  } catch (error) {
    // The local value may be stale or unknown, so leave state-dependent checks to the server.
    if (!dependsOnState(error)) throw error
  }
  return kept
}

function dependsOnState(error: unknown): boolean {
  const cause = error instanceof ClientError ? error.cause : undefined
  return cause instanceof OperationError && (cause.code === 'PRECONDITION_FAILED' || cause.code === 'POSITION_INVALID')
}

/** Queues a request that replaces a document's whole value. */
export function pushPut(outbox: Outbox, id: string, type: DocumentType, given: JsonValue): Pushed {
  requireType(type)
  const value = checked(() => normalizeJson(given), 'CLIENT_ARGUMENT')
  requireRoom(outbox, 1, JSON.stringify(value).length)
  const uid = outbox.meta.nextUid
  const view = checked(() => viewOfPut(type, value, uid), 'CLIENT_ARGUMENT')
  outbox.show(id, view)
  return enqueue(outbox, { kind: 'put', uid, id, type, value, madeAtMs: nowOf(outbox), since: sinceOf(outbox, id) })
}

/** Queues a request that deletes a document. */
export function pushRemove(outbox: Outbox, id: string): Pushed {
  requireRoom(outbox, 1, 0)
  outbox.show(id, undefined)
  return enqueue(outbox, { kind: 'remove', uid: outbox.meta.nextUid, id })
}

function enqueue(outbox: Outbox, entry: Entry): Pushed {
  const handle = handleOf(entry)
  outbox.meta.nextUid = handle + 1
  outbox.append(entry)
  outbox.waiter(handle)
  return { handle, durable: outbox.commit() }
}

function requireType(type: DocumentType): void {
  if (!documentTypes.includes(type)) refuse('CLIENT_ARGUMENT', `unknown type "${String(type)}"`)
}

function requireRoom({ queuedOps, queuedBytes, limits }: Outbox, ops: number, bytes: number): void {
  if (queuedOps + ops > limits.queuedOpsMax) {
    refuse('CLIENT_QUEUE_FULL', `the queue is full: ${queuedOps} of ${limits.queuedOpsMax} operations used`)
  }
  if (queuedBytes + bytes > limits.queuedBytesMax) {
    refuse('CLIENT_QUEUE_FULL', `the queue is full: ${queuedBytes} of ${limits.queuedBytesMax} bytes used`)
  }
}

/** Returns the last known server version of a document, which new requests use as their base. */
export function sinceOf(outbox: Outbox, id: string): Base {
  return outbox.record(id)?.base ?? NOTHING_SEEN
}

const nowOf = ({ host }: Outbox): number => Math.max(1, Math.floor(host.nowMs()))

/** Returns a strictly increasing timestamp, adjusted by the known offset to the server's clock. */
export function nextMicros({ meta, host }: Outbox): number {
  meta.lastMicros = Math.max(meta.lastMicros + 1, Math.floor((host.nowMs() + meta.offsetMs) * 1000))
  return meta.lastMicros
}

function checked<R>(run: () => R, code: 'CLIENT_ARGUMENT' | 'CLIENT_OP_INVALID'): R {
  try {
    return run()
  } catch (cause) {
    if (cause instanceof OperationError || cause instanceof CoreError)
      throw new ClientError(code, cause.message, { cause })
    throw cause
  }
}
