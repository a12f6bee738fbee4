/**
 * Revokes tokens before they expire: a single token, or all of a user's tokens up to a given time. Tokens expire within
 * a day, so each sign-out is removed soon after that. The store holds only hashes of the affected users.
 */
import type { Principal, Store } from '@joinery/sync'
import { sha256 } from '../sha256.ts'
import { ALL_USERS, settingKinds } from '../values/setting-kinds.ts'
import { SharedValues } from '../values/shared-values.ts'
import { FutureTokens } from './future-tokens.ts'
import { tokenLifeMsMax } from './token-life.ts'

/** The target of a sign-out: a user and, if only one token is revoked, the id of that token. */
export interface SignOut {
  readonly tenant: string
  /** The user, in the form `user:ID`. */
  readonly who: string
  readonly token?: string | undefined
}

/** Tracks whose tokens were revoked before their expiry. */
export interface SignOuts {
  /** Stores a sign-out durably and closes its sessions. Returns the time up to which tokens are revoked. */
  add(signOut: SignOut): Promise<number>
  /** Whether a client is signed out. If it has no token, its authentication time `sinceMs` is the issue time. */
  concerns(principal: Omit<Principal, 'node'>, sinceMs: number): boolean
  /** Records a future-dated token so that later sign-outs can revoke it. Await this before accepting any token. */
  recordToken?(principal: Omit<Principal, 'node'>): Promise<void>
  /** Loads sign-outs added by other servers. Reads only one small value if nothing has changed. */
  refresh(): Promise<void>
  /** Calls `onChange` after each sign-out. Returns a function that unsubscribes. */
  watch(onChange: () => void): () => void
}

export interface SignOutsOptions {
  readonly store: Pick<Store, 'value' | 'values' | 'setValue'>
  readonly random: (bytes: number) => Uint8Array
  readonly nowMs: () => number
}

/** Maximum clock skew. A sign-out dated further ahead is overwritten by the next one, which ends the lockout. */
const SKEW_MS_MAX = 3_600_000

class StoredSignOuts implements SignOuts {
  readonly #options: SignOutsOptions
  readonly #times: SharedValues
  readonly #futureTokens: FutureTokens

  constructor(options: SignOutsOptions, futureTokens: FutureTokens) {
    this.#options = options
    this.#times = new SharedValues({ ...options, kind: settingKinds.signOuts })
    this.#futureTokens = futureTokens
  }

  async add(signOut: SignOut): Promise<number> {
    const signedOutMs = await this.#times.edit(async (set) => {
      const atMs = await this.#timeFor(signOut)
      for (const name of await this.#namesFor(signOut, atMs)) await set(name, String(atMs))
      return atMs
    })
    await this.#forgetOld()
    return signedOutMs
  }

  /**
   * Returns the sign-out time: now, or a later time that a server with a fast clock has already stored. Moving the
   * stored time back would make revoked tokens valid again.
   */
  async #timeFor(signOut: SignOut): Promise<number> {
    const storedMs = Number(await this.#times.stored(nameOf(signOut)))
    const atMs = this.#options.nowMs()
    return storedMs > atMs && storedMs <= atMs + SKEW_MS_MAX ? storedMs : atMs
  }

  /** Returns the entries to store: the sign-out itself and, for a user, one per token dated after `atMs`. */
  async #namesFor(signOut: SignOut, atMs: number): Promise<Set<string>> {
    const name = nameOf(signOut)
    const dates = signOut.token === undefined ? await this.#futureTokens.datesOf(name) : []
    return new Set([name, ...dates.filter((ms) => ms > atMs).map((token) => nameOf({ ...signOut, token }))])
  }

  concerns(principal: Omit<Principal, 'node'>, sinceMs: number): boolean {
    const { tenant, subject: who, token: id, expiresAtMs } = principal
    const times = this.#times.all
    if (times.size === 0 || who === undefined) return false
    // Treat a token without `iat` as older than any sign-out.
    const { issuedAtMs = expiresAtMs === undefined ? sinceMs : 0 } = principal
    if (id !== undefined && times.has(nameOf({ tenant, who, token: id }))) return true
    const allMs = Number(times.get(ALL_USERS) ?? Number.NEGATIVE_INFINITY)
    if (issuedAtMs <= allMs && this.#options.nowMs() <= allMs + tokenLifeMsMax) return true
    const time = times.get(nameOf({ tenant, who }))
    if (time === undefined) return false
    // `iat` has a resolution of one second, so a token from the same second may predate the sign-out.
    return issuedAtMs <= Number(time) || times.has(nameOf({ tenant, who, token: issuedAtMs }))
  }

  async recordToken({ tenant, subject: who, issuedAtMs, expiresAtMs }: Omit<Principal, 'node'>): Promise<void> {
    if (who === undefined || issuedAtMs === undefined || expiresAtMs === undefined) return
    await this.#futureTokens.record(nameOf({ tenant, who }), issuedAtMs, expiresAtMs)
  }

  refresh(): Promise<void> {
    return this.#times.refresh()
  }

  /** Removes sign-outs that are so old that all tokens they revoke have expired. */
  async #forgetOld(): Promise<void> {
    const isOld = (time: string): boolean => Number(time) < this.#options.nowMs() - tokenLifeMsMax
    const old = [...this.#times.all].filter(([, time]) => isOld(time))
    if (old.length === 0) return
    await this.#times.edit(async (set) => {
      // Reread each time, because another server may have signed this user out again.
      for (const [name, time] of old) if (isOld((await this.#times.stored(name)) ?? time)) await set(name, undefined)
    })
    await this.refresh()
  }

  watch(onChange: () => void): () => void {
    return this.#times.watchAll(() => onChange())
  }
}

/** Returns the hash that identifies a sign-out. `token` is a token id, or an issue time in milliseconds. */
function nameOf({
  tenant,
  who,
  token,
}: Omit<SignOut, 'token'> & { readonly token?: string | number | undefined }): string {
  return sha256('base64url', JSON.stringify([tenant, who, token]))
}

export async function openSignOuts(options: SignOutsOptions): Promise<SignOuts> {
  const futureTokens = new FutureTokens(options.store, options.nowMs)
  await futureTokens.load()
  const signOuts = new StoredSignOuts(options, futureTokens)
  await signOuts.refresh()
  return signOuts
}
