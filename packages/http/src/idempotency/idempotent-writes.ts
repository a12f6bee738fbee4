/**
 * `Idempotency-Key` for the writes of every host. A receipt is made durable before the write begins, and is completed
 * with the response. A repetition therefore finds the response, or learns that the outcome is unknown, but never runs.
 */
import { createHash } from 'node:crypto'
import type { Receipt, Store } from '@joinery/sync'
import { missedTurn } from '@joinery/sync/internal'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { Context } from 'hono'
import { singleHeader } from '../checks.ts'
import type { HttpEnv } from '../context.ts'
import { HttpError, type HttpErrorCode, type Refusal } from '../errors.ts'
import type { HttpLimits } from '../limits.ts'
import type { BoundedLog } from '../log/bounded-log.ts'
import { headerText } from '../text.ts'
import { type JsonResponse, openResponse, type Progress, REQUEST_SCOPE, sealResponse } from './stored-response.ts'

/** How long a request that another server has begun is assumed to be running. */
const RUNNING_MS_MAX = 60_000
/** A key of this form, such as a UUID, has room for 128 random bits. `NODE:SEQ` and short words can be guessed. */
const RANDOM_KEY = /^[\w-]{22,}$/

/** The refusals with a status of 500 or more that are raised before anything is written. */
const NOT_APPLIED: ReadonlySet<string> = new Set([
  'OVERLOADED',
  'SHUTTING_DOWN',
  'POLICY_UNAVAILABLE',
  'NOT_SYNCED',
  'PLACEMENT_NO_OWNER',
  'PLACEMENT_LOST',
  'TOKEN_TIMEOUT',
  'TOKEN_BUSY',
  'CATALOG_DELTA_EARLY',
])

export const idempotencyRefusals: readonly HttpErrorCode[] = [
  'IDEMPOTENCY_MISMATCH',
  'IDEMPOTENCY_PENDING',
  'IDEMPOTENCY_UNCERTAIN',
]

export interface RequestKey {
  readonly key: string
  /** A hash of the method, target, conditions and body. */
  readonly bodyHash: string
}

/** Returns the request's idempotency key, if it has one. Throws `ID_INVALID`. */
export function requestKeyOf(c: Context<HttpEnv>, body: Uint8Array, limits: HttpLimits): RequestKey | undefined {
  const raw = singleHeader(c, 'Idempotency-Key')
  if (raw === undefined) return undefined
  const key = headerText(raw, { name: 'Idempotency-Key', bytesMax: limits.idempotencyKeyBytesMax })
  const target = c.req.url.slice(c.req.url.indexOf('/', c.req.url.indexOf('//') + 2))
  const hash = createHash('sha256').update(`${c.req.method} ${target}\n`)
  for (const name of ['If-Match', 'If-None-Match']) {
    const condition = c.req.header(name)
    if (condition !== undefined) hash.update(`${name}: ${condition}\n`)
  }
  return { key, bodyHash: hash.update(body).digest('hex') }
}

export interface KeyedWrite extends RequestKey {
  /** The tenant under which the receipt is stored. */
  readonly tenant: string
  /** The person or device, who has keys of their own. All other callers of a tenant share theirs. */
  readonly subject?: string | undefined
  /** Tells apart the callers who share keys. Only the first gets the response. */
  readonly caller?: string | undefined
  /** The API key. The store holds only its hash, so it helps to encrypt the response. */
  readonly credential: string | undefined
  /** The members of the response that are secrets. */
  readonly secrets?: readonly string[] | undefined
}

/** Where a host keeps its receipts, and for how long. */
export interface ReceiptStore {
  readonly store: Pick<Store, 'receipt' | 'importReceipts' | 'purgeReceipts' | 'turn'>
  readonly wallMs: () => number
  readonly keptMs: number
}

export interface IdempotentWritesOptions extends ReceiptStore {
  readonly limits: Pick<HttpLimits, 'idempotencyResponseBytesMax'>
  readonly log: BoundedLog
  readonly asRefusal: (thrown: unknown) => Refusal
}

type Slot = Pick<Receipt, 'tenant' | 'scope' | 'key' | 'requestHash'>

const digest = (...parts: readonly unknown[]) => createHash('sha256').update(JSON.stringify(parts)).digest()

export class IdempotentWrites {
  readonly #options: IdempotentWritesOptions
  readonly #mutex = new KeyedMutex()

  constructor(options: IdempotentWritesOptions) {
    this.#options = options
  }

  /** Runs a write, or returns the response to an earlier request with its key. An overlapping one waits for that. */
  run(request: KeyedWrite, write: () => Promise<JsonResponse>): Promise<JsonResponse> {
    const { tenant, subject, caller, credential, key, bodyHash, secrets = [] } = request
    // The store sees only hashes, from which the key of the response cannot be derived.
    const identity = [tenant, subject, caller, credential, key, bodyHash]
    const requestHash = digest('request', identity).toString('hex')
    const slot = { tenant, scope: REQUEST_SCOPE, key: digest('slot', subject, key).toString('hex'), requestHash }
    const sealing = {
      key: digest('response', identity),
      omitted: credential !== undefined || RANDOM_KEY.test(key) ? [] : secrets,
      bytesMax: this.#options.limits.idempotencyResponseBytesMax,
    }
    return this.#mutex.run(`${slot.key}/${tenant}`, async () => {
      const before = await this.#claim(slot)
      if (before !== undefined) return openResponse(this.#finished(slot, before), sealing.key)
      const response = await write().catch(async (error: unknown) => {
        const { status, code } = this.#options.asRefusal(error)
        // Stores delete only expired receipts.
        if (status < 500 || NOT_APPLIED.has(code)) await this.#end({ ...slot, answer: '{}', expiresAtMs: 0 })
        throw error
      })
      await this.#end(this.#receipt(slot, await sealResponse(response, sealing)))
      return response
    })
  }

  /** Returns the receipt of an earlier request, or records that this one begins. */
  async #claim(slot: Slot): Promise<Receipt | undefined> {
    const { store, wallMs } = this.#options
    const { tenant, scope, key } = slot
    const endTurn = await store.turn?.({ tenant, id: `${scope}\n${key}` })
    if (endTurn === missedTurn) throw new HttpError('OVERLOADED', 'the idempotency key cannot be locked')
    try {
      const before = await store.receipt(tenant, scope, key)
      if (before !== undefined && (before.expiresAtMs ?? 0) > wallMs()) return before
      await store.importReceipts([this.#receipt(slot, { begunAtMs: wallMs() })])
      return undefined
    } catch (cause) {
      const detail = 'the idempotency key cannot be recorded, so the request was not applied'
      throw new HttpError('STORE_UNAVAILABLE', detail, { cause })
    } finally {
      endTurn?.()
    }
  }

  #finished(slot: Slot, before: Receipt): Exclude<Progress, { begunAtMs: number }> {
    if (before.requestHash !== slot.requestHash) {
      throw new HttpError(
        'IDEMPOTENCY_MISMATCH',
        'this idempotency key was used for another request or by another caller',
      )
    }
    const progress = JSON.parse(before.answer) as Progress
    if ('status' in progress) return progress
    const { store, wallMs } = this.#options
    if (store.turn !== undefined && wallMs() - progress.begunAtMs < RUNNING_MS_MAX) {
      throw new HttpError('IDEMPOTENCY_PENDING', 'another server may be running the first request with this key')
    }
    throw new HttpError('IDEMPOTENCY_UNCERTAIN', 'the first request with this key was interrupted')
  }

  #receipt(slot: Slot, progress: Progress): Receipt {
    const { wallMs, keptMs } = this.#options
    return { ...slot, answer: JSON.stringify(progress), expiresAtMs: Math.ceil(wallMs() + keptMs) }
  }

  /** Records the outcome. If that fails, the caller still gets it, and a repetition is refused as uncertain. */
  async #end(receipt: Receipt): Promise<void> {
    const { store, log } = this.#options
    await store.importReceipts([receipt]).catch((error: unknown) => log.failed(error, {}, 'could not store a receipt'))
  }
}
