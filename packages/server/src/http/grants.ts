/** Streams and sessions that depend on a key or token, or on there being no keys. They are notified when that no longer grants access. */
import { type Principal, SessionRefusal } from '@joinery/sync'
import type { Access } from '../access/access.ts'
import type { SignOuts } from '../access/sign-outs.ts'

export interface GrantsOptions {
  readonly access: Pick<Access, 'admits' | 'watch'>
  readonly signOuts: Pick<SignOuts, 'concerns' | 'watch'> | undefined
  readonly nowMs: () => number
}

interface Holder {
  readonly principal: Omit<Principal, 'node'>
  readonly sinceMs: number
  readonly onRevoked: (refusal: SessionRefusal) => void
}

export class Grants {
  readonly #options: GrantsOptions
  readonly #holders = new Set<Holder>()
  readonly #identifiedMs = new WeakMap<Holder['principal'], number>()
  readonly #unwatch: readonly (() => void)[]

  constructor(options: GrantsOptions) {
    this.#options = options
    const review = (): void => this.#review()
    this.#unwatch = [options.access.watch(review), options.signOuts?.watch(review) ?? (() => {})]
  }

  /** Runs an authentication. It may have read a session that ends before it returns, so sign-outs count from its start. */
  async identify<P extends Principal>(authenticate: () => P | Promise<P>): Promise<P> {
    const startMs = this.#options.nowMs()
    const principal = await authenticate()
    this.#identifiedMs.set(principal, startMs)
    return principal
  }

  /**
   * Calls back once when the key is revoked, when the person is signed out, or when the first key is created. Returns a function that cancels this.
   * @param client or, as it was released, only the id of its key.
   */
  hold(client: Principal | string | undefined, onRevoked: (refusal: SessionRefusal) => void): () => void {
    const principal = typeof client === 'object' ? client : { tenant: '', ...(client !== undefined && { key: client }) }
    const holder = { principal, sinceMs: this.#sinceMs(principal), onRevoked }
    // It may have been revoked since it was checked.
    const refusal = this.#refusalFor(holder)
    if (refusal !== undefined) queueMicrotask(() => onRevoked(refusal))
    this.#holders.add(holder)
    return () => this.#holders.delete(holder)
  }

  /** Why the caller of a request has lost access since `identify` began; undefined if it has not. */
  lossOf(caller: Principal): string | undefined {
    // A sign-out in that millisecond may have been answered already, and must not concern whoever is identified next.
    return this.#refusalFor({ principal: caller, sinceMs: this.#sinceMs(caller) + 1 })?.message
  }

  #sinceMs(principal: Holder['principal']): number {
    return this.#identifiedMs.get(principal) ?? this.#options.nowMs()
  }

  /** Why a client is no longer let in; undefined while it is. */
  #refusalFor({ principal, sinceMs }: Omit<Holder, 'onRevoked'>): SessionRefusal | undefined {
    const { access, signOuts } = this.#options
    if (!access.admits(principal.key)) {
      return new SessionRefusal('unauthenticated', 'the key was revoked, or a key is now required')
    }
    if (!signOuts?.concerns(principal, sinceMs)) return undefined
    // Whom the application identifies comes back, and is identified anew.
    const code = principal.expiresAtMs === undefined ? 'unavailable' : 'unauthenticated'
    return new SessionRefusal(code, 'you were signed out: sign in again')
  }

  #review(): void {
    for (const holder of [...this.#holders]) {
      const refusal = this.#refusalFor(holder)
      if (refusal === undefined) continue
      this.#holders.delete(holder)
      holder.onRevoked(refusal)
    }
  }

  close(): void {
    for (const unwatch of this.#unwatch) unwatch()
  }
}
