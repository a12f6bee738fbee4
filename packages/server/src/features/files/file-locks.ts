/**
 * Per-file locks. A `FileStore` has no conditional writes, so without a lock the collector could remove a file that an
 * upload has just acknowledged.
 *
 * Servers that share a store lock through its values: each writes an entry, and holds the lock if it then finds no
 * other entry. Of two concurrent attempts, at least one sees the other. The entry of a crashed server expires.
 */
import { createHash, randomInt, randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { ownValuePrefix, type Store } from '@joinery/sync'
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { ServerError } from '../../errors.ts'

/** Renews the lock. Call this before each step. Throws `OVERLOADED` if another server may have taken the lock. */
export type Renew = () => Promise<void>

const PREFIX = `${ownValuePrefix}file-locks/`
const EXPIRY_MS = 600_000
/** The holder treats its lock as expired well before other servers do, to allow for slow I/O and clock skew. */
const HELD_MS_MAX = 240_000
const RENEW_MS = 30_000
const BACKOFF = { minMs: 10, maxMs: 1_000 }
/** With backoff, these attempts take about 20 seconds. */
const ATTEMPTS_MAX = 32

export class FileLocks {
  readonly #store: Pick<Store, 'identity' | 'values' | 'setValue'>
  readonly #nowMs: () => number
  readonly #mutex = new KeyedMutex()

  constructor(store: Pick<Store, 'identity' | 'values' | 'setValue'>, nowMs: () => number) {
    this.#store = store
    this.#nowMs = nowMs
  }

  /** Runs a task under the lock of the file in `folder`. Throws `OVERLOADED` if the lock cannot be acquired. */
  run<Result>(folder: string, task: (renew: Renew) => Promise<Result>): Promise<Result> {
    const isShared = this.#store.identity.seat !== undefined
    return this.#mutex.run(folder, () => (isShared ? this.#runShared(folder, task) : task(async () => {})))
  }

  async #runShared<Result>(folder: string, task: (renew: Renew) => Promise<Result>): Promise<Result> {
    const entry = await this.#acquire(`${PREFIX}${createHash('sha256').update(folder).digest('base64url')}/`)
    let renewedMs = this.#nowMs()
    try {
      return await task(async () => {
        const nowMs = this.#nowMs()
        if (nowMs - renewedMs > HELD_MS_MAX)
          throw new ServerError('OVERLOADED', 'the lock on the file has expired: retry the request')
        if (nowMs - renewedMs < RENEW_MS) return
        await this.#store.setValue(entry, String(nowMs))
        renewedMs = nowMs
      })
    } finally {
      await this.#store.setValue(entry, undefined)
    }
  }

  /** Acquires the lock, and returns the name of the store entry that represents it. */
  async #acquire(prefix: string): Promise<string> {
    const own = `${prefix}${this.#store.identity.seat}/`
    const entry = own + randomUUID()
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      await this.#store.setValue(entry, String(this.#nowMs()))
      const others = (await this.#store.values(prefix)).filter(({ name }) => name !== entry)
      // The mutex allows one task at a time, so this server's other entries must be leftovers from a failure.
      const stale = others.filter(
        ({ name, value }) => name.startsWith(own) || this.#nowMs() - Number(value) > EXPIRY_MS,
      )
      for (const { name } of stale) await this.#store.setValue(name, undefined)
      if (stale.length === others.length) return entry
      await this.#store.setValue(entry, undefined)
      await sleep(equalJitter(backoffMs(attempt, BACKOFF), randomInt))
    }
    throw new ServerError('OVERLOADED', 'another server is changing this file: retry later')
  }
}
