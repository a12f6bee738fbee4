/** Watches the credentials of open streams and sessions, and notifies them when they no longer grant access. */
import { type Principal, type Scheduler, SessionRefusal } from '@joinery/sync'
import type { Access } from '../access/access.ts'
import type { SignOuts } from '../access/sign-outs.ts'

export interface CredentialWatchOptions {
  readonly access: Pick<Access, 'admits' | 'watch' | 'cookies'>
  readonly signOuts: Pick<SignOuts, 'concerns' | 'watch'> | undefined
  readonly scheduler: Pick<Scheduler, 'nowMs' | 'after'>
  readonly reauthenticateMs: number
}

interface Holder {
  readonly principal: Omit<Principal, 'node'>
  readonly sinceMs: number
  readonly onRevoked: (refusal: SessionRefusal) => void
  cancelRepeat?: () => void
}

export class CredentialWatch {
  readonly #options: CredentialWatchOptions
  readonly #holders = new Set<Holder>()
  readonly #identifiedMs = new WeakMap<Holder['principal'], number>()
  /** Repeats the authentication of a client whose credential only the application can judge. */
  readonly #repeats = new WeakMap<Holder['principal'], () => Principal | Promise<Principal>>()
  readonly #unwatch: readonly (() => void)[]

  constructor(options: CredentialWatchOptions) {
    this.#options = options
    const review = (): void => this.#review()
    this.#unwatch = [options.access.watch(review), options.signOuts?.watch(review) ?? (() => {})]
  }

  /** Runs an authentication and records its start time, so that a sign-out while it is running still applies. */
  async identify<P extends Principal>(authenticate: () => P | Promise<P>): Promise<P> {
    const startMs = this.#options.scheduler.nowMs()
    const principal = await authenticate()
    this.#identifiedMs.set(principal, startMs)
    if (this.#options.access.cookies) this.#repeats.set(principal, authenticate)
    return principal
  }

  /**
   * Calls back once if the key is revoked, the user is signed out, keys become required, or `authenticate` changes its
   * answer. Returns a cancel function.
   * @param client the principal or, for an operator, only the key id.
   */
  hold(client: Principal | string | undefined, onRevoked: (refusal: SessionRefusal) => void): () => void {
    const principal = typeof client === 'object' ? client : { tenant: '', ...(client !== undefined && { key: client }) }
    const holder = { principal, sinceMs: this.#sinceMs(principal), onRevoked }
    // Recheck the credential, which may have been revoked since authentication.
    const refusal = this.#refusalFor(holder)
    if (refusal !== undefined) queueMicrotask(() => onRevoked(refusal))
    this.#holders.add(holder)
    this.#scheduleRepeat(holder)
    return () => this.#release(holder)
  }

  #release(holder: Holder): void {
    this.#holders.delete(holder)
    holder.cancelRepeat?.()
  }

  #scheduleRepeat(holder: Holder): void {
    const authenticate = this.#repeats.get(holder.principal)
    if (authenticate === undefined) return
    const { scheduler, reauthenticateMs } = this.#options
    holder.cancelRepeat = scheduler.after(reauthenticateMs, async () => {
      const isSame = await isStill(holder.principal, authenticate)
      if (!this.#holders.has(holder)) return
      if (isSame) return this.#scheduleRepeat(holder)
      this.#release(holder)
      // The code is retryable, because the client may have a newer cookie than the one that it connected with.
      holder.onRevoked(new SessionRefusal('unavailable', 'your sign-in has changed or ended: connect again'))
    })
  }

  /** Returns the reason if the caller has lost access since `identify` began; otherwise undefined. */
  lossOf(caller: Principal): string | undefined {
    // Add 1 ms, so that a sign-out completed in the same millisecond does not affect a request that follows it.
    return this.#refusalFor({ principal: caller, sinceMs: this.#sinceMs(caller) + 1 })?.message
  }

  #sinceMs(principal: Holder['principal']): number {
    return this.#identifiedMs.get(principal) ?? this.#options.scheduler.nowMs()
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
      this.#release(holder)
      holder.onRevoked(refusal)
    }
  }

  close(): void {
    for (const unwatch of this.#unwatch) unwatch()
  }
}

async function isStill(
  before: Holder['principal'],
  authenticate: () => Principal | Promise<Principal>,
): Promise<boolean> {
  const rightsOf = ({ tenant, subject, role, groups }: Holder['principal']): string =>
    JSON.stringify([tenant, subject, role, groups?.toSorted()])
  try {
    return rightsOf(await authenticate()) === rightsOf(before)
  } catch {
    // The connection ends, and the client gets the reason when it connects again.
    return false
  }
}
