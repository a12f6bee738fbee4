/**
 * Caches the public keys of a token issuer. The keys are refetched periodically, and when a token refers to an unknown
 * key. If fetching fails, the cached keys stay valid for a day.
 */
import { createLocalJWKSet, errors, type JSONWebKeySet, type JWK, type JWTVerifyGetKey } from 'jose'
import { KeySetUnavailable, NoSigningKeys } from './key-source.ts'

/** Keys older than this are refreshed in the background. */
const FRESH_MS = 600_000
/** How long cached keys stay valid if they cannot be refreshed. */
const KEPT_MS = 86_400_000
/** The time between attempts to refresh keys that are still valid. */
const REFRESH_MS_MIN = 30_000
/** The minimum time between any two fetches, because anybody can trigger one by sending a token with an unknown key. */
const ASK_MS_MIN = 1_000
/** The longest `Retry-After` that is honored, because all sign-ins may fail during the pause. */
const PAUSE_MS_MAX = 60_000

export interface KeySetOptions {
  readonly load: () => Promise<JSONWebKeySet>
  readonly nowMs: () => number
  /** Called when the keys cannot be fetched. `hasKeys` is true if cached keys are still valid. */
  readonly onFailure: (error: unknown, hasKeys: boolean) => void
}

/** Thrown when no keys are available to verify a token. */
export class NoKeySet extends Error {
  override readonly name = 'NoKeySet'
}

interface Loaded {
  readonly keys: readonly JWK[]
  readonly find: JWTVerifyGetKey
  readonly atMs: number
}

export class KeySet {
  readonly #options: KeySetOptions
  #loaded: Loaded | undefined
  #askedMs = Number.NEGATIVE_INFINITY
  #pauseMs = 0
  #hasFailed = false
  #asking: Promise<void> | undefined
  #nextAsking: Promise<void> | undefined

  constructor(options: KeySetOptions) {
    this.#options = options
  }

  /** Fetches the keys. Never rejects: a failure is reported, and cached keys are kept unless they were withdrawn. */
  ask(): Promise<void> {
    if (this.#asking !== undefined) return this.#asking
    const { load, nowMs, onFailure } = this.#options
    this.#askedMs = nowMs()
    this.#pauseMs = 0
    this.#asking = load()
      .then(({ keys }) => {
        this.#loaded = { keys, find: createLocalJWKSet({ keys }), atMs: nowMs() }
        this.#hasFailed = false
      })
      .catch((error: unknown) => {
        this.#hasFailed = true
        if (error instanceof KeySetUnavailable) this.#pauseMs = Math.min(error.retryAfterMs, PAUSE_MS_MAX)
        if (error instanceof NoSigningKeys) this.#loaded = undefined
        onFailure(error, this.#ageMs < KEPT_MS)
      })
      .finally(() => {
        this.#asking = undefined
      })
    return this.#asking
  }

  /**
   * Finds the key that a token names. Throws `NoKeySet` or a `jose` error. Some services create a key when they first
   * sign with it, so a key counts as unknown only after a fetch that began later than this call.
   */
  readonly find: JWTVerifyGetKey = async (header, token) => {
    if (this.#ageMs >= KEPT_MS) await this.#askAgain(ASK_MS_MIN)
    else if (this.#ageMs >= FRESH_MS) void this.#askAgain(REFRESH_MS_MIN)
    for (const refresh of [() => this.#asking, () => this.#askNext()]) {
      try {
        return await this.#usable.find(header, token)
      } catch (error) {
        if (!(error instanceof errors.JWKSNoMatchingKey)) throw error
        await refresh()
      }
    }
    if (this.#hasFailed) throw new NoKeySet('the key set cannot be fetched to look for a new signing key')
    return await this.#usable.find(header, token)
  }

  /** Returns the issuer to which a key is restricted, if any. Entra ID's key set has such restrictions. */
  issuerOf(kid: string | undefined): string | undefined {
    const key: { readonly issuer?: unknown } | JWK | undefined = this.#loaded?.keys.find((one) => one.kid === kid)
    return key !== undefined && 'issuer' in key && typeof key.issuer === 'string' ? key.issuer : undefined
  }

  get #ageMs(): number {
    return this.#loaded === undefined ? Number.POSITIVE_INFINITY : this.#options.nowMs() - this.#loaded.atMs
  }

  get #usable(): Loaded {
    if (this.#loaded === undefined || this.#ageMs >= KEPT_MS)
      throw new NoKeySet('no signing keys are available to verify tokens')
    return this.#loaded
  }

  /** Waits for the next fetch that the rate limit allows, unless the service has asked for a longer pause. */
  async #askNext(): Promise<void> {
    const sinceMs = this.#options.nowMs() - this.#askedMs
    if (this.#pauseMs > 0 && sinceMs < this.#pauseMs) return
    const waitMs = Math.min(Math.max(ASK_MS_MIN - sinceMs, 0), ASK_MS_MIN)
    this.#nextAsking ??= new Promise((resolve) => setTimeout(resolve, waitMs))
      .then(() => this.#asking)
      .then(() => {
        this.#nextAsking = undefined
        return this.ask()
      })
    await this.#nextAsking
  }

  async #askAgain(msMin: number): Promise<void> {
    const isDue = this.#options.nowMs() - this.#askedMs >= Math.max(msMin, this.#pauseMs)
    if (this.#asking !== undefined || isDue) await this.ask()
  }
}
