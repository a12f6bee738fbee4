/**
 * Manages the database connection and tracks whether this page still owns the store.
 *
 * The owner's id is stored in the database, and every write transaction checks it first. If another page takes over
 * through a stolen lock or an expired lease, the previous owner can no longer write.
 */
import type { StoreIdentity } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import { newStoreId, type RandomBytes } from '../common/random.ts'
import { storeFailure } from './failure.ts'
import { markKey } from './format.ts'
import { type StoreName, storeNames } from './layout.ts'
import { abortOnPageExit } from './page-exit.ts'
import type { MarkRecord } from './records.ts'
import { answered } from './request.ts'
import { completed } from './transaction-end.ts'

export interface ConnectionOptions {
  readonly database: IDBDatabase
  readonly random: RandomBytes
  /** Releases the lock for the next owner. Idempotent. */
  readonly release: () => void
}

export class Connection {
  readonly database: IDBDatabase
  /** Resolves when this connection loses ownership of the database. */
  readonly whenLost: Promise<StoreError>
  /** The error that all calls throw once this page no longer owns the store. */
  lost: StoreError | undefined
  readonly #owner: string
  readonly #random: RandomBytes
  readonly #release: () => void
  #tellLost!: (error: StoreError) => void
  readonly #running = new Set<IDBTransaction>()
  readonly #stopWatchingExit: () => void

  constructor({ database, random, release }: ConnectionOptions) {
    this.database = database
    this.#random = random
    this.#owner = newStoreId(random)
    this.#release = release
    this.whenLost = new Promise((resolve) => {
      this.#tellLost = resolve
    })
    this.#stopWatchingExit = abortOnPageExit(() => this.#running)
    // Close the connection, so that it does not block another page from deleting or upgrading the database.
    database.onversionchange = () => this.lose('STORE_GONE', 'the database was deleted or replaced by another page')
    database.onclose = () => this.lose('STORE_GONE', 'the browser closed the database')
  }

  /** Closes the connection and fails all later calls. Running transactions complete or fail on their own. */
  lose(code: 'STORE_GONE' | 'STORE_LOCKED', why: string): void {
    if (this.lost) return
    this.lost = new StoreError(code, `${why}; reopen the store`)
    this.close()
    this.#tellLost(this.lost)
  }

  close(): void {
    this.#stopWatchingExit()
    this.database.onclose = null
    this.database.close()
    this.#release()
  }

  read(...stores: StoreName[]): IDBTransaction {
    return this.#begun(this.database.transaction(stores, 'readonly'))
  }

  /** Starts a write transaction that completes only after it is flushed to disk. */
  write(...stores: StoreName[]): IDBTransaction {
    const names = stores.length > 0 ? stores : storeNames
    return this.#begun(this.database.transaction(names, 'readwrite', { durability: 'strict' }))
  }

  #begun(transaction: IDBTransaction): IDBTransaction {
    this.#running.add(transaction)
    for (const end of ['complete', 'abort']) {
      transaction.addEventListener(end, () => this.#running.delete(transaction))
    }
    return transaction
  }

  /** Returns the ownership record. If this connection no longer owns the store, marks it as lost and throws. */
  async ownMark(transaction: IDBTransaction): Promise<MarkRecord> {
    const mark = await readMark(transaction)
    if (mark?.owner === this.#owner) return mark
    if (mark) this.lose('STORE_LOCKED', 'another page took over the store')
    else this.lose('STORE_GONE', 'the data was removed from the database')
    throw this.lost
  }

  /**
   * Takes ownership and returns the store's identity. Rejects with `STORE_LOCKED` during another owner's lease, and
   * with `STORE_FORMAT` if the ownership record is missing or corrupt.
   */
  async take({
    nowMs = 0,
    leaseMs = 0,
  }: {
    readonly nowMs?: number
    readonly leaseMs?: number
  }): Promise<StoreIdentity> {
    const transaction = this.write('mark')
    const done = completed(transaction)
    const mark = await readMark(transaction)
    if (typeof mark?.storeId !== 'string' || !(mark.lastPosition >= 0)) {
      throw new StoreError('STORE_FORMAT', 'the store metadata is missing or damaged')
    }
    // Ignore a lease that expires more than `leaseMs` from now: the clock must have been set back.
    if (nowMs < mark.leaseUntilMs && mark.leaseUntilMs <= nowMs + leaseMs) {
      throw new StoreError('STORE_LOCKED', 'another page has the store open')
    }
    // Without strict durability, the browser may have lost acknowledged writes, so the store needs a new id.
    const continuous = mark.storeId !== '' && transaction.durability === 'strict'
    const storeId = continuous ? mark.storeId : newStoreId(this.#random)
    putMark(transaction, { ...mark, storeId, owner: this.#owner, leaseUntilMs: leaseMs && nowMs + leaseMs })
    await done
    return { storeId, continuous }
  }

  /** Extends the lease until `leaseUntilMs`. Pass 0 to release it immediately. */
  async renew(leaseUntilMs: number): Promise<void> {
    const transaction = this.write('mark')
    const done = completed(transaction)
    putMark(transaction, { ...(await this.ownMark(transaction)), leaseUntilMs })
    await done
  }

  failure(error: unknown, doing: string): StoreError {
    return this.lost ?? storeFailure(error, doing)
  }
}

function readMark(transaction: IDBTransaction): Promise<MarkRecord | undefined> {
  return answered(transaction.objectStore('mark').get(markKey))
}

export function putMark(transaction: IDBTransaction, mark: MarkRecord): void {
  transaction.objectStore('mark').put(mark, markKey)
}
