/** `Idempotency-Key` on hosts with one tenant, whose stores have no maintenance that deletes expired receipts. */
import {
  IdempotentWrites,
  type IdempotentWritesOptions,
  type ReceiptStore,
  type RequestKey,
} from './idempotent-writes.ts'
import type { JsonResponse } from './stored-response.ts'

const KEPT_MS = 86_400_000
const PURGE_MS = 3_600_000

/** The store of a node, and the tenant under which it keeps its data. */
export interface NodeReceipts extends Omit<ReceiptStore, 'keptMs'> {
  readonly tenant: string
}

export type RunOnce = (
  request: RequestKey & { readonly credential: string | undefined },
  write: () => Promise<JsonResponse>,
) => Promise<JsonResponse>

/** `receiptsOf` is first called with the first key, because a host may serve before its node runs. */
export function nodeWrites(
  receiptsOf: () => NodeReceipts,
  options: Omit<IdempotentWritesOptions, keyof ReceiptStore>,
): RunOnce {
  let writes: IdempotentWrites | undefined
  let purgedMs = Number.NEGATIVE_INFINITY
  return async (request, write) => {
    const { store, wallMs, tenant } = receiptsOf()
    writes ??= new IdempotentWrites({ ...options, store, wallMs, keptMs: KEPT_MS })
    if (Math.abs(wallMs() - purgedMs) >= PURGE_MS) {
      purgedMs = wallMs()
      await store
        .purgeReceipts(purgedMs)
        .catch((error: unknown) => options.log.failed(error, {}, 'could not purge receipts'))
    }
    return writes.run({ ...request, tenant }, write)
  }
}
