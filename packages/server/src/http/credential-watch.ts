/** Watches the credentials of open streams and sessions, and notifies them when they no longer grant access. */
import { type Principal, SessionRefusal } from '@joinery/sync'
import type { Access } from '../access/access.ts'
import type { SignOuts } from '../access/sign-outs.ts'

export interface CredentialWatchOptions {
  readonly access: Pick<Access, 'admits' | 'watch'>
  readonly signOuts: Pick<SignOuts, 'concerns' | 'watch'> | undefined
  readonly nowMs: () => number
}

interface Holder {
  readonly principal: Omit<Principal, 'node'>
  readonly sinceMs: number
  readonly onRevoked: (refusal: SessionRefusal) => void
}

export class CredentialWatch {
  readonly #options: CredentialWatchOptions
  readonly #holders = new Set<Holder>()
  readonly #identifiedMs = new WeakMap<Holder['principal'], number>()
  readonly #unwatch: readonly (() => void)[]

  constructor(options: CredentialWatchOptions) {
    this.#options = options
    const review = (): void => this.#review()
    this.#unwatch = [options.access.watch(review), options.signOuts?.watch(review) ?? (() => {})]
  }

  /** Runs an authentication and records its start time, so that a sign-out while it is running still applies. */
  async identify<P extends Principal>(authenticate: () => P | Promise<P>): Promise<P> {
    const startMs = this.#options.nowMs()
    const principal = await authenticate()
    this.#identifiedMs.set(principal, startMs)
    return principal
  }

  /**
   * Calls back once if the key is revoked, the user is signed out or keys become required. Returns a cancel function.
   * @param client the principal or, for backward compatibility, only its key id.
   */
  hold(client: Principal | string | undefined, onRevoked: (refusal: SessionRefusal) => void): () => void {
    const principal = typeof client === 'object' ? client : { tenant: '', ...(client !== undefined && { key: client }) }
    const holder = { principal, sinceMs: this.#sinceMs(principal), onRevoked }
    // Recheck the credential, which may have been revoked since authentication.
    const refusal = this.#refusalFor(holder)
    if (refusal !== undefined) queueMicrotask(() => onRevoked(refusal))
    this.#holders.add(holder)
    return () => this.#holders.delete(holder)
  }

  /** Returns the reason if the caller has lost access since `identify` began; otherwise undefined. */
  lossOf(caller: Principal): string | undefined {
    // Add 1 ms, so that a sign-out completed in the same millisecond does not affect a request that follows it.
    return this.#refusalFor({ principal: caller, sinceMs: this.#sinceMs(caller) + 1 })?.message
  }

  #sinceMs(principal: Holder['principal']): number {
    return this.#identifiedMs.get(principal) ?? this.#options.nowMs()
  }

  /** Returns a refusal if a client's credential is no longer valid. */
  #refusalFor({ principal, sinceMs }: Omit<Holder, 'onRevoked'>): SessionRefusal | undefined {
    const { access, signOuts } = this.#options
    if (!access.admits(principal.key)) {
      return new SessionRefusal('unauthenticated', 'the API key was revoked, or the server now requires an API key')
    }
    if (!signOuts?.concerns(principal, sinceMs)) return undefined
    // Clients that the application authenticates get a retryable code, so they reconnect and authenticate again.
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
