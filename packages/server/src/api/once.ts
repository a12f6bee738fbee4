/**
 * `Idempotency-Key` for settings, where a late repetition would undo what somebody else has changed since. Unlike a
 * write to a document, such a request is never refused for its key, and only the fact that it was executed is stored.
 */
import { createHash } from 'node:crypto'
import type { ServiceContext } from '../documents/context.ts'
import { answered, receiptLock, receiptOfExecution } from '../documents/receipts.ts'
import type { Caller, Idempotency } from '../types.ts'

/** Resolves to the result of the action, or to undefined if the same request with the same key has run it before. */
export type Once = <A>(caller: Caller, idempotency: Idempotency, action: () => Promise<A>) => Promise<A | undefined>

export function executingOnce(context: Pick<ServiceContext, 'store' | 'mutex' | 'nowMs' | 'limits'>): Once {
  const { store, mutex, nowMs, limits } = context
  return (caller, { key, bodyHash }, action) => {
    const request = { key: createHash('sha256').update(bodyHash).update(key).digest('hex'), bodyHash }
    return mutex.run(receiptLock(caller, request), async () => {
      if ((await answered(store, caller, request, nowMs())) !== undefined) return undefined
      const result = await action()
      await store.importReceipts([receiptOfExecution(caller, request, nowMs() + limits.receiptMsMax)])
      return result
    })
  }
}
