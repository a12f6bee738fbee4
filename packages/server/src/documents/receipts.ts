/**
 * Receipts: stored answers, so that a retry gets the same answer again. A key `NODE:SEQ` with the caller's own node belongs to a growing sequence, of which
 * the highest is kept for ever. Any other key is kept for a day. People, and devices with a key of their own, have receipts of their own: nobody else can read
 * them, or use up the sequence of their node.
 */
import type { OnDamaged, Page, Receipt, Store } from '@joinery/sync'
import { ServerError } from '../errors.ts'
import type { Caller, DocumentState, Idempotency } from '../types.ts'
import type { ServiceLimits } from './limits.ts'

const SEQUENCE = 'sequence'
const OPAQUE = 'key'

interface Slot {
  readonly scope: string
  readonly key: string
  /** Place in the node's sequence; absent for an opaque key. */
  readonly sequence?: number
}

/** The state in the answer to a write, without the document. */
export interface ShortAnswer extends DocumentState {
  readonly created?: boolean
  readonly createdIds?: readonly string[]
}

/** The stored answer, or only its state if it was long. */
export type Before<A> = { readonly answer: A } | { readonly short: ShortAnswer }

type Kept = Before<unknown> & { readonly sequence?: number }

function slotOf({ node, subject }: Caller, { key }: Idempotency): Slot {
  const owner = subject === undefined ? '' : `/${subject}`
  const split = key.lastIndexOf(':')
  const sequence = key.slice(split + 1)
  if (key.slice(0, split) === node && /^\d{1,15}$/.test(sequence)) {
    return { scope: SEQUENCE + owner, key: node, sequence: Number(sequence) }
  }
  return { scope: OPAQUE + owner, key }
}

/** Key of the lock for requests with this idempotency key. */
export function receiptLock(caller: Caller, idempotency: Idempotency): string {
  const { scope, key } = slotOf(caller, idempotency)
  return JSON.stringify(['receipt', caller.tenant, scope, key])
}

/** The earlier answer; undefined for a new request. Throws `IDEMPOTENCY_STALE`, `IDEMPOTENCY_MISMATCH`. */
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
      throw new ServerError('IDEMPOTENCY_STALE', `request ${kept.sequence} of this node was answered already`, {
        extra: { highest: kept.sequence },
      })
    }
  }
  if (receipt.requestHash !== idempotency.bodyHash) {
    throw new ServerError('IDEMPOTENCY_MISMATCH', 'this key came with another request before')
  }
  return kept
}

function shortened({ id, type, version, incarnation, storeId, created, createdIds }: ShortAnswer): ShortAnswer {
  const made = { ...(created !== undefined && { created }), ...(createdIds && { createdIds }) }
  return { id, type, version, incarnation, storeId, ...made }
}

const PAGE = 1_000

/** Forgets the answers to the requests of a subject. Resolves to how many there were. */
export async function forgetReceipts(
  store: Store,
  tenant: string,
  subject: string,
  onDamaged: OnDamaged,
): Promise<number> {
  const scopes = [SEQUENCE, OPAQUE].map((scope) => `${scope}/${subject}`)
  let count = 0
  let cursor: string | undefined
  do {
    const page: Page<Receipt> = await store.receipts(tenant, {
      limit: PAGE,
      onDamaged,
      ...(cursor !== undefined && { cursor }),
    })
    const own = page.items.filter(({ scope }) => scopes.includes(scope))
    // Stores forget receipts only when they have expired.
    if (own.length > 0) await store.importReceipts(own.map((receipt) => ({ ...receipt, expiresAtMs: 0 })))
    count += own.length
    cursor = page.cursor
  } while (cursor !== undefined)
  if (count > 0) await store.purgeReceipts(0)
  return count
}

interface ReceiptLimits extends Pick<ServiceLimits, 'receiptMsMax' | 'receiptLengthMax'> {
  readonly nowMs: number
}

/** The receipt to be stored with the changes of the request. */
export function receiptFor(
  caller: Caller,
  idempotency: Idempotency,
  answer: ShortAnswer,
  { nowMs, receiptMsMax, receiptLengthMax }: ReceiptLimits,
): Receipt {
  const { scope, key, sequence } = slotOf(caller, idempotency)
  const write = (before: Before<unknown>): string =>
    JSON.stringify({ ...before, ...(sequence === undefined ? {} : { sequence }) } satisfies Kept)
  const whole = write({ answer })
  return {
    tenant: caller.tenant,
    scope,
    key,
    requestHash: idempotency.bodyHash,
    // A sequence has one receipt, and the node continues from exactly that answer. Other keys have one receipt per request.
    answer: sequence !== undefined || whole.length <= receiptLengthMax ? whole : write({ short: shortened(answer) }),
    ...(sequence === undefined ? { expiresAtMs: nowMs + (idempotency.keptMs ?? receiptMsMax) } : {}),
  }
}

/** A receipt without an answer. */
export function receiptOfExecution(caller: Caller, idempotency: Idempotency, expiresAtMs: number): Receipt {
  const { scope, key } = slotOf(caller, idempotency)
  const answer = JSON.stringify({ answer: null } satisfies Kept)
  return { tenant: caller.tenant, scope, key, requestHash: idempotency.bodyHash, answer, expiresAtMs }
}
