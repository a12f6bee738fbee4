/**
 * Revokes tokens before they expire: a single token, or all of a user's tokens up to a given time. Tokens expire within
 * a day, so each sign-out is removed soon after that. The store holds only hashes of the affected users.
 */
import type { Principal, Store } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { sha256 } from '../sha256.ts'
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

const PREFIX = 'sign-out/'
const CHANGED = 'sign-outs-changed'
/** The entry that signs out all users. Backups use it to replace lost sign-outs. Cannot collide with a hash. */
const ALL = 'all'
const LOCK = 'sign-outs'
/** Maximum clock skew. A sign-out dated further ahead is overwritten by the next one, which ends the lockout. */
const SKEW_MS_MAX = 3_600_000

class StoredSignOuts implements SignOuts {
  readonly #options: SignOutsOptions
  readonly #watchers = new Set<() => void>()
  /** Serializes reads and writes, so that a slow read does not undo a write. */
  readonly #mutex = new KeyedMutex()
  readonly #futureTokens: FutureTokens
  #times: ReadonlyMap<string, number> = new Map()
  /** The last change marker read. Starts as null to force a load, since a crash can leave sign-outs but no marker. */
  #changed: string | undefined | null = null

  constructor(options: SignOutsOptions, futureTokens: FutureTokens) {
    this.#options = options
    this.#futureTokens = futureTokens
  }

  add(signOut: SignOut): Promise<number> {
    const { store, random } = this.#options
    return this.#mutex.run(LOCK, async () => {
      const atMs = await this.#timeFor(signOut)
      const times = new Map(this.#times)
      for (const name of await this.#namesFor(signOut, atMs)) {
        await store.setValue(PREFIX + name, String(atMs))
        times.set(name, atMs)
      }
      this.#take(times)
      await store.setValue(CHANGED, Buffer.from(random(8)).toString('hex'))
      await this.#forgetOld()
      return atMs
    })
  }

  /**
   * Returns the sign-out time: now, or a later time that a server with a fast clock has already stored. Moving the
   * stored time back would make revoked tokens valid again.
   */
  async #timeFor(signOut: SignOut): Promise<number> {
    const { store, nowMs } = this.#options
    const storedMs = Number(await store.value(PREFIX + nameOf(signOut)))
    const atMs = nowMs()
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
    if (this.#times.size === 0 || who === undefined) return false
    // Treat a token without `iat` as older than any sign-out.
    const { issuedAtMs = expiresAtMs === undefined ? sinceMs : 0 } = principal
    if (id !== undefined && this.#times.has(nameOf({ tenant, who, token: id }))) return true
    const allMs = this.#times.get(ALL) ?? Number.NEGATIVE_INFINITY
    if (issuedAtMs <= allMs && this.#options.nowMs() <= allMs + tokenLifeMsMax) return true
    const atMs = this.#times.get(nameOf({ tenant, who }))
    if (atMs === undefined) return false
    // `iat` has a resolution of one second, so a token from the same second may predate the sign-out.
    return issuedAtMs <= atMs || this.#times.has(nameOf({ tenant, who, token: issuedAtMs }))
  }

  async recordToken({ tenant, subject: who, issuedAtMs, expiresAtMs }: Omit<Principal, 'node'>): Promise<void> {
    if (who === undefined || issuedAtMs === undefined || expiresAtMs === undefined) return
    await this.#futureTokens.record(nameOf({ tenant, who }), issuedAtMs, expiresAtMs)
  }

  refresh(): Promise<void> {
    const { store } = this.#options
    return this.#mutex.run(LOCK, async () => {
      // Read the marker before the entries, so that a concurrent change is detected by the next refresh.
      const changed = await store.value(CHANGED)
      if (changed === this.#changed) return
      const values = await store.values(PREFIX)
      this.#take(new Map(values.map(({ name, value }) => [name.slice(PREFIX.length), Number(value)])))
      this.#changed = changed
    })
  }

  #take(times: ReadonlyMap<string, number>): void {
    this.#times = times
    for (const onChange of [...this.#watchers]) onChange()
  }

  /** Removes sign-outs that are so old that all tokens they revoke have expired. */
  async #forgetOld(): Promise<void> {
    const { store, nowMs } = this.#options
    const oldMs = nowMs() - tokenLifeMsMax
    const times = new Map(this.#times)
    for (const [name, knownMs] of this.#times) {
      if (knownMs >= oldMs) continue
      // Reread the time, because another server may have signed this user out again.
      const storedMs = Number((await store.value(PREFIX + name)) ?? knownMs)
      if (storedMs < oldMs) {
        await store.setValue(PREFIX + name, undefined)
        times.delete(name)
      } else times.set(name, storedMs)
    }
    this.#times = times
  }

  watch(onChange: () => void): () => void {
    this.#watchers.add(onChange)
    return () => this.#watchers.delete(onChange)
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
