/**
 * Tokens that were revoked before they expire: single ones, or all that a person had at a moment. Tokens expire within
 * a day, so each sign-out is forgotten soon after. The store has only hashes of whom it concerns.
 */
import { createHash } from 'node:crypto'
import type { Principal, Store } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { FutureTokens } from './future-tokens.ts'
import { tokenLifeMsMax } from './token-life.ts'

/** Whom a sign-out concerns: a person, and one of their tokens where only that is taken back. */
export interface SignOut {
  readonly tenant: string
  /** `user:ID`. */
  readonly who: string
  readonly token?: string | undefined
}

export interface SignOuts {
  /** Returns the time up to which tokens are revoked. By then the sign-out is durable, and open sessions have ended. */
  add(signOut: SignOut): Promise<number>
  /** Whether a client is signed out. @param sinceMs when it was let in, which decides for clients without a token. */
  concerns(principal: Omit<Principal, 'node'>, sinceMs: number): boolean
  /** Must resolve before a token is accepted, so that later sign-outs revoke it even if it is dated in the future. */
  recordToken?(principal: Omit<Principal, 'node'>): Promise<void>
  /** Loads what other servers have added. Reads only one small value if there is nothing. */
  refresh(): Promise<void>
  /** Calls back after each sign-out, until the returned function is called. */
  watch(onChange: () => void): () => void
}

export interface SignOutsOptions {
  readonly store: Pick<Store, 'value' | 'values' | 'setValue'>
  readonly random: (bytes: number) => Uint8Array
  readonly nowMs: () => number
}

const PREFIX = 'sign-out/'
const CHANGED = 'sign-outs-changed'
/** Signs out everybody. A backup has it in place of sign-outs that were lost. No hash is as short. */
const ALL = 'all'
const LOCK = 'sign-outs'
/** A sign-out that is dated further ahead is from a wrong clock. Repeating it is the only way to let the person in. */
const SKEW_MS_MAX = 3_600_000

class StoredSignOuts implements SignOuts {
  readonly #options: SignOutsOptions
  readonly #watchers = new Set<() => void>()
  /** Read and written one after the other, so that a slow read does not undo a write. */
  readonly #mutex = new KeyedMutex()
  readonly #futureTokens: FutureTokens
  #times: ReadonlyMap<string, number> = new Map()
  /** Null until the first read: sign-outs may exist without a marker, if a server stopped between the two writes. */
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

  /** Now, unless a server whose clock is ahead has stored a later time: an earlier one would make tokens valid again. */
  async #timeFor(signOut: SignOut): Promise<number> {
    const { store, nowMs } = this.#options
    const storedMs = Number(await store.value(PREFIX + nameOf(signOut)))
    const atMs = nowMs()
    return storedMs > atMs && storedMs <= atMs + SKEW_MS_MAX ? storedMs : atMs
  }

  /** A sign-out of a person also names each of their tokens that its time does not cover, by the token's date. */
  async #namesFor(signOut: SignOut, atMs: number): Promise<Set<string>> {
    const name = nameOf(signOut)
    const dates = signOut.token === undefined ? await this.#futureTokens.datesOf(name) : []
    return new Set([name, ...dates.filter((ms) => ms > atMs).map((token) => nameOf({ ...signOut, token }))])
  }

  concerns(principal: Omit<Principal, 'node'>, sinceMs: number): boolean {
    const { tenant, subject: who, token: id, expiresAtMs } = principal
    if (this.#times.size === 0 || who === undefined) return false
    // A token that does not say when it was issued may be old.
    const { issuedAtMs = expiresAtMs === undefined ? sinceMs : 0 } = principal
    if (id !== undefined && this.#times.has(nameOf({ tenant, who, token: id }))) return true
    const allMs = this.#times.get(ALL) ?? Number.NEGATIVE_INFINITY
    if (issuedAtMs <= allMs && this.#options.nowMs() <= allMs + tokenLifeMsMax) return true
    const atMs = this.#times.get(nameOf({ tenant, who }))
    if (atMs === undefined) return false
    // Tokens name whole seconds: one of the same second may be from before.
    return issuedAtMs <= atMs || this.#times.has(nameOf({ tenant, who, token: issuedAtMs }))
  }

  async recordToken({ tenant, subject: who, issuedAtMs, expiresAtMs }: Omit<Principal, 'node'>): Promise<void> {
    if (who === undefined || issuedAtMs === undefined || expiresAtMs === undefined) return
    await this.#futureTokens.record(nameOf({ tenant, who }), issuedAtMs, expiresAtMs)
  }

  refresh(): Promise<void> {
    const { store } = this.#options
    return this.#mutex.run(LOCK, async () => {
      // Read before the others: a change in between is found the next time.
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

  /** All tokens from before such a time have ended. */
  async #forgetOld(): Promise<void> {
    const { store, nowMs } = this.#options
    const oldMs = nowMs() - tokenLifeMsMax
    const times = new Map(this.#times)
    for (const [name, knownMs] of this.#times) {
      if (knownMs >= oldMs) continue
      // Another server may have signed the same person out again since.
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

/** A token is named by its id, or by its date in milliseconds. */
function nameOf({
  tenant,
  who,
  token,
}: Omit<SignOut, 'token'> & { readonly token?: string | number | undefined }): string {
  return createHash('sha256')
    .update(JSON.stringify([tenant, who, token]))
    .digest('base64url')
}

export async function openSignOuts(options: SignOutsOptions): Promise<SignOuts> {
  const futureTokens = new FutureTokens(options.store, options.nowMs)
  await futureTokens.load()
  const signOuts = new StoredSignOuts(options, futureTokens)
  await signOuts.refresh()
  return signOuts
}
