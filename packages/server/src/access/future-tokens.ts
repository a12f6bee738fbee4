/**
 * Tracks accepted tokens whose issue time is in the future. A sign-out revokes tokens issued before it, so it would
 * miss these. Each is therefore recorded in the store before it is accepted, so that every server can find it, even
 * after a restart. A record is needed only until the issue time has passed or the token has expired.
 */
import type { Store } from '@joinery/sync'
import { settingKinds } from '../values/setting-kinds.ts'

const PREFIX = settingKinds.futureTokens.prefix
/** Extra time for which records are kept, to allow for servers whose clocks are behind. */
const MARGIN_MS = 60_000
/** The number of expired records removed for each new one. Must exceed 1, so that a backlog shrinks. */
const REMOVED_PER_RECORD = 2

type Values = Pick<Store, 'values' | 'setValue'>

export class FutureTokens {
  readonly #store: Values
  readonly #nowMs: () => number
  /** The expiry time of each record that this server has written or loaded at startup. */
  readonly #known = new Map<string, number>()

  constructor(store: Values, nowMs: () => number) {
    this.#store = store
    this.#nowMs = nowMs
  }

  /** Loads the records of earlier runs, so that they are eventually removed. */
  async load(): Promise<void> {
    for (const { name } of await this.#store.values(PREFIX)) this.#known.set(name, Number(name.split('/').at(-1)))
  }

  /** Records a token if its issue time is in the future. `person` must be a hash without slashes. */
  async record(person: string, issuedAtMs: number, expiresAtMs: number): Promise<void> {
    const untilMs = Math.min(issuedAtMs, expiresAtMs)
    const name = `${PREFIX}${person}/${issuedAtMs}/${untilMs}`
    if (issuedAtMs <= this.#nowMs() || this.#known.has(name)) return
    await this.#store.setValue(name, String(issuedAtMs))
    this.#known.set(name, untilMs)
    await this.#removeOld()
  }

  /** Returns the issue times of a user's tokens, as recorded by any server. */
  async datesOf(person: string): Promise<number[]> {
    return (await this.#store.values(`${PREFIX}${person}/`)).map(({ value }) => Number(value))
  }

  async #removeOld(): Promise<void> {
    const oldMs = this.#nowMs() - MARGIN_MS
    let removed = 0
    for (const [name, untilMs] of this.#known) {
      if (untilMs >= oldMs) continue
      this.#known.delete(name)
      await this.#store.setValue(name, undefined)
      removed += 1
      if (removed === REMOVED_PER_RECORD) return
    }
  }
}
