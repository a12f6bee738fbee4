/**
 * Receipts store responses so that a retried request gets the same one. A key `NODE:SEQ` that names the caller's node
 * is part of an increasing sequence, whose latest receipt is kept forever. Other keys are kept for a day. Receipts are
 * scoped to the authenticated person or device, so nobody else can read them or advance their sequence.
 */
import { REQUEST_SCOPE, withoutResponse } from '@joinery/http'
import { DamagedStoreError, type OnDamaged, type Receipt, type Store } from '@joinery/sync'
import { pages } from '@joinery/sync/internal'
import type { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { ServerError } from '../errors.ts'
import { sha256 } from '../sha256.ts'
import type { Caller, DocumentState, Idempotency } from '../types.ts'
import type { ServiceLimits } from './limits.ts'

const SEQUENCE = 'sequence'
const OPAQUE = 'key'

interface Slot {
  readonly scope: string
  readonly key: string
  /** The position in the node's sequence. Absent for an opaque key. */
  readonly sequence?: number
}

/** The metadata of a write response, without the document's value. */
export interface ShortAnswer extends DocumentState {
  readonly created?: boolean
  readonly createdIds?: readonly string[]
  readonly since?: number
}

/** A stored response, or only its metadata if it was too long or was erased. */
export type Before<A> = { readonly answer: A } | { readonly short: ShortAnswer }

type Kept = Before<unknown> & {
  readonly sequence?: number
  /** The result of `callerHash`. */
  readonly by?: string
}

/** Tells apart callers without a subject, who share their idempotency keys so that a key can be replaced. */
export function callerHash({ subject, key, role, groups, documents }: Caller): string | undefined {
  if (subject !== undefined) return undefined
  return sha256('base64url', JSON.stringify([key, role, groups, documents])).slice(0, 22)
}

/** A response is for its caller, and for those who may read every document of the tenant. */
function isFor(caller: Caller, { by }: Kept): boolean {
  return (
    by === undefined || by === callerHash(caller) || (caller.role ?? caller.groups ?? caller.documents) === undefined
  )
}

function slotOf({ node, subject }: Caller, { key }: Idempotency): Slot {
  const owner = subject === undefined ? '' : `/${subject}`
  const split = key.lastIndexOf(':')
  const sequence = key.slice(split + 1)
  if (key.slice(0, split) === node && /^\d{1,15}$/.test(sequence)) {
    return { scope: SEQUENCE + owner, key: node, sequence: Number(sequence) }
  }
  return { scope: OPAQUE + owner, key }
}

/** Returns the name of the lock shared by requests with this idempotency key. */
export function receiptLock(caller: Caller, idempotency: Idempotency): string {
  return lockOf(caller.tenant, slotOf(caller, idempotency))
}

const lockOf = (tenant: string, { scope, key }: Slot): string => JSON.stringify(['receipt', tenant, scope, key])

/** Returns the stored response, if any. Throws `IDEMPOTENCY_STALE` or `IDEMPOTENCY_MISMATCH`. */
export async function answered(
  store: Store,
  caller: Caller,
  idempotency: Idempotency,
  nowMs: number,
): Promise<Before<unknown> | undefined> {
  const slot = slotOf(caller, idempotency)
  const receipt = await store.receipt(caller.tenant, slot.scope, slot.key)
  if (receipt === undefined || (receipt.expiresAtMs !== undefined && receipt.expiresAtMs <= nowMs)) return undefined
  const kept = JSON.parse(receipt.answer) as Kept
  if (slot.sequence !== undefined && kept.sequence !== undefined) {
    if (slot.sequence > kept.sequence) return undefined
    if (slot.sequence < kept.sequence) {
      throw new ServerError('IDEMPOTENCY_STALE', `stale request: this node already sent sequence ${kept.sequence}`, {
        extra: { highest: kept.sequence },
      })
    }
  }
  if (receipt.requestHash !== idempotency.bodyHash || !isFor(caller, kept)) {
    throw new ServerError(
      'IDEMPOTENCY_MISMATCH',
      'this idempotency key was used for another request or by another caller',
    )
  }
  return kept
}

/** Refuses a retry within a sequence whose response cannot be rebuilt. Its client cannot resume from a partial one. */
export function requireOpaqueKey(caller: Caller, idempotency: Idempotency | undefined): void {
  const highest = idempotency && slotOf(caller, idempotency).sequence
  if (highest === undefined) return
  const detail = 'the request was applied, but its response was erased and its document deleted'
  throw new ServerError('IDEMPOTENCY_STALE', detail, { extra: { highest } })
}

function shortened(answer: ShortAnswer): ShortAnswer {
  const { id, type, version, incarnation, storeId, created, createdIds, since } = answer
  const made = { ...(created !== undefined && { created }), ...(createdIds && { createdIds }) }
  return { id, type, version, incarnation, storeId, ...made, ...(since !== undefined && { since }) }
}

const PAGE = 100

interface ReceiptAccess {
  readonly store: Store
  readonly mutex: KeyedMutex
}

/** Deletes a subject's receipts, and removes its name from those of others. Resolves to the number deleted. */
export async function forgetReceipts(
  { store, mutex }: ReceiptAccess,
  tenant: string,
  subject: string,
  onDamaged: OnDamaged,
): Promise<number> {
  const scopes = [SEQUENCE, OPAQUE].map((scope) => `${scope}/${subject}`)
  let count = 0
  for await (const page of pages({ limit: PAGE, onDamaged }, (next) => store.receipts(tenant, next))) {
    const own = page.items.filter(({ scope }) => scopes.includes(scope))
    // Stores can only delete expired receipts, so mark these as expired.
    if (own.length > 0) await store.importReceipts(own.map((receipt) => ({ ...receipt, expiresAtMs: 0 })))
    count += own.length
    const others = page.items.filter(({ scope }) => !scopes.includes(scope))
    await Promise.all(
      others.map((receipt) => mutex.run(lockOf(tenant, receipt), () => redact(store, receipt, subject))),
    )
  }
  if (count > 0) await store.purgeReceipts(0)
  return count
}

/** Rewrites another caller's receipt. Deleting it would let a late retry grant an erased role again. */
async function redact(store: Store, receipt: Receipt, subject: string): Promise<void> {
  if (receipt.scope === REQUEST_SCOPE) {
    // Such a response is encrypted, so it may name anybody.
    const emptied = withoutResponse(receipt)
    return emptied && store.importReceipts([emptied])
  }
  const isNamed = receipt.answer.includes(JSON.stringify(subject).slice(1, -1))
  if (!isNamed && receipt.expiresAtMs !== undefined) return
  const { answer, sequence, by } = JSON.parse(receipt.answer) as {
    answer?: ShortAnswer
    sequence?: number
    by?: string
  }
  // The lock does not keep another server from advancing a sequence, which this write would then set back.
  if (!answer || (sequence !== undefined && store.watch !== undefined)) return
  // A node's queued edits build on the version and value in this response. Other responses can be rebuilt.
  const keepsValue = sequence !== undefined && 'ops' in answer && !(await isDeleted(store, receipt.tenant, answer))
  if (keepsValue && !isNamed) return
  const kept = keepsValue ? { answer: { ...answer, ops: [], truncated: true } } : { short: shortened(answer) }
  const current = await store.receipt(receipt.tenant, receipt.scope, receipt.key)
  if (current?.answer !== receipt.answer) return
  await store.importReceipts([{ ...current, answer: JSON.stringify({ ...kept, sequence, by }) }])
}

async function isDeleted(store: Store, tenant: string, { id, incarnation }: ShortAnswer): Promise<boolean> {
  const head = await store.head({ tenant, id }).catch((error: unknown) => {
    // The erasure reports a damaged document when it gets to it.
    if (!(error instanceof DamagedStoreError)) throw error
  })
  return head ? head.deleted || head.incarnation !== incarnation : false
}

interface ReceiptLimits extends Pick<ServiceLimits, 'receiptMsMax' | 'receiptLengthMax'> {
  readonly nowMs: number
}

/** Creates the receipt to commit together with a request's changes. */
export function receiptFor(
  caller: Caller,
  idempotency: Idempotency,
  answer: ShortAnswer,
  { nowMs, receiptMsMax, receiptLengthMax }: ReceiptLimits,
): Receipt {
  const { scope, key, sequence } = slotOf(caller, idempotency)
  const by = callerHash(caller)
  const write = (before: Before<unknown>): string =>
    JSON.stringify({ ...before, ...(sequence === undefined ? {} : { sequence }), ...(by && { by }) } satisfies Kept)
  const whole = write({ answer })
  return {
    tenant: caller.tenant,
    scope,
    key,
    requestHash: idempotency.bodyHash,
    // Keep a sequence's receipt whole: there is only one per node, and the node resumes from that exact response.
    answer: sequence !== undefined || whole.length <= receiptLengthMax ? whole : write({ short: shortened(answer) }),
    ...(sequence === undefined ? { expiresAtMs: nowMs + (idempotency.keptMs ?? receiptMsMax) } : {}),
  }
}
