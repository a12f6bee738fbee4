/**
 * Refuses a change that could be judged only after it was applied. The committer evicts the document and repeats the
 * write, in which the change is then refused beforehand.
 */
import type { SessionRefusal } from '@joinery/sync'

const refusals = new WeakMap<Uint8Array, SessionRefusal>()

export class LateRefusal extends Error {
  constructor(change: Uint8Array, refusal: SessionRefusal) {
    super(refusal.message)
    refusals.set(change, refusal)
  }
}

export const lateRefusalOf = (change: Uint8Array): SessionRefusal | undefined => refusals.get(change)
