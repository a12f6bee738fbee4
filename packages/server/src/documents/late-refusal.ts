/**
 * Refuses a change that could be judged only after it was applied. The committer evicts the document and repeats the
 * write, in which the change is then refused beforehand.
 */
import { SessionRefusal } from '@joinery/sync'
import type { EditCheck } from './declared.ts'

const refusals = new WeakMap<Uint8Array, SessionRefusal>()

export class LateRefusal extends Error {}

export function refuseLate(change: Uint8Array, refusal: SessionRefusal): never {
  refusals.set(change, refusal)
  throw new LateRefusal()
}

/** Throws `SessionRefusal` if an earlier attempt has refused the change. */
export function requireNotRefused(change: Uint8Array): void {
  const refusal = refusals.get(change)
  if (refusal !== undefined) throw refusal
}

/** A change may break a constraint if a later one of its batch repairs that, as when a person corrects a mistake. */
export class BatchChecks {
  #check: EditCheck | undefined
  /** The first change after the last valid state. */
  #broken: { readonly change: Uint8Array; readonly reason: string } | undefined

  /** Throws `SessionRefusal` if an earlier attempt has refused the change. */
  before(change: Uint8Array, begin: () => EditCheck | undefined): void {
    requireNotRefused(change)
    if (this.#broken === undefined) this.#check = begin()
  }

  after(change: Uint8Array): void {
    const reason = this.#check?.()
    this.#broken = reason === undefined ? undefined : (this.#broken ?? { change, reason })
  }

  /** Throws `LateRefusal`. */
  end(): void {
    if (this.#broken === undefined) return
    const { change, reason } = this.#broken
    refuseLate(change, new SessionRefusal('permission_denied', `constraint: ${reason}`))
  }
}
