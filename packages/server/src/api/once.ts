/**
 * Implements `Idempotency-Key` for settings, where a late retry would undo someone else's newer change. Unlike a
 * document write, such a request is never rejected because of its key, and no response is stored.
 */
import type { ServiceContext } from '../documents/context.ts'
import { answered, receiptLock, receiptOfExecution } from '../documents/receipts.ts'
import { sha256 } from '../sha256.ts'
import type { Caller, Idempotency } from '../types.ts'

/** Runs the action and resolves to its result, or to undefined if this request already ran with the same key. */
export type Once = <A>(caller: Caller, idempotency: Idempotency, action: () => Promise<A>) => Promise<A | undefined>

export function executingOnce(context: Pick<ServiceContext, 'store' | 'mutex' | 'nowMs' | 'limits'>): Once {
  const { store, mutex, nowMs, limits } = context
  return (caller, { key, bodyHash }, action) => {
    const request = { key: sha256('hex', bodyHash, key), bodyHash }
    return mutex.run(receiptLock(caller, request), async () => {
      if ((await answered(store, caller, request, nowMs())) !== undefined) return undefined
      const result = await action()
      await store.importReceipts([receiptOfExecution(caller, request, nowMs() + limits.receiptMsMax)])
      return result
    })
  }
}
