/** Opens the database and becomes its owner. */
import type { Store } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import type { Adapter } from '../common/adapter.ts'
import { adapterStore } from '../common/adapter-store.ts'
import { platformRandom, type RandomBytes } from '../common/random.ts'
import { Connection } from './connection.ts'
import { openDatabase, versionFor } from './database.ts'
import { storeFailure } from './failure.ts'
import { compressedFormat } from './format.ts'
import { groupOver } from './group.ts'
import { takeLease } from './lease.ts'
import { defaultIndexedDbLimits, type IndexedDbLimits } from './limits.ts'
import { browserPlatform, type IndexedDbPlatform } from './platform.ts'
import { indexedDbReads } from './reads.ts'
import { streamCodec } from './stream-codec.ts'
import { withTimeout } from './timeout.ts'
import { type IndexedDbTransaction, purgeReceipts } from './transaction.ts'
import { type Hold, holdLock } from './web-lock.ts'

/** Options for opening a store in IndexedDB. */
export interface IndexedDbStoreOptions {
  /** The database name within the origin. It is created if missing; an existing database must be a Joinery store. */
  readonly name: string
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<IndexedDbLimits>
  /**
   * What to do if another page has the store open: `refuse` (the default) rejects with `STORE_LOCKED`, and `wait` waits
   * until that page releases the store or is closed.
   */
  readonly whenLocked?: 'refuse' | 'wait'
  /** Aborts the wait for the lock. Opening then rejects with `STORE_LOCKED`. */
  readonly signal?: AbortSignal
  /**
   * Asks the browser not to evict the data when space is low. Default `true`. Firefox prompts the user. To control when
   * the prompt appears, pass `false` and call `navigator.storage.persist()` yourself.
   */
  readonly persist?: boolean
  /**
   * Permanently upgrades the database to compress snapshots, so Joinery 0.2.0 and earlier cannot open it. Ignored
   * in browsers without `CompressionStream`. Default `false`.
   */
  readonly compress?: boolean
  /** The source of randomness for the store id and fencing token. Default: `crypto.getRandomValues`. */
  readonly random?: RandomBytes
  /** Overrides for the browser APIs that the store uses. */
  readonly platform?: Partial<IndexedDbPlatform>
}

/** A store in the browser, which also reports whether its data is safe from eviction. */
export interface IndexedDbStore extends Store {
  /**
   * Whether the browser granted persistent storage. If not, it may evict all data when space is low, and the next open
   * creates a new store. Never rejects.
   */
  readonly persisted: Promise<boolean>
  /**
   * Resolves when the store becomes unusable, with the error that all later calls get: `STORE_GONE` if the data was
   * deleted, or `STORE_LOCKED` if another page took over. Otherwise stays pending, even after `close`.
   */
  readonly lost: Promise<StoreError>
}

/**
 * Opens the store. Rejects with `STORE_LOCKED` if another page has it open; `STORE_FORMAT` if the database is not a
 * store, is incomplete or has another format; `STORE_FULL`; or `STORE_IO`, including when IndexedDB is unavailable.
 */
export async function openIndexedDbStore(options: IndexedDbStoreOptions): Promise<IndexedDbStore> {
  const { name, whenLocked, signal, persist = true, random = platformRandom } = options
  const limits = { ...defaultIndexedDbLimits, ...options.limits }
  const platform = { ...browserPlatform(), ...options.platform }
  const { indexedDB, locks, storage } = platform
  let hold: Hold | undefined
  let connection: Connection | undefined
  try {
    if (!indexedDB) throw new StoreError('STORE_IO', 'IndexedDB is not available')
    const wait = whenLocked === 'wait'
    if (locks) hold = await holdLock({ locks, name, wait, signal })
    const { answerMsMax } = limits
    const database = await openDatabase({ indexedDB, name, answerMsMax, version: versionFor(options) })
    connection = new Connection({ database, random, release: () => hold?.release() })
    const { identity, end } = hold
      ? await withTimeout(answerMsMax, heldBy(hold, connection))
      : await takeLease({ connection, platform, leaseMs: limits.leaseMs, wait, signal })
    const owner = connection
    const adapter: Adapter<Connection, IndexedDbTransaction> = {
      identity,
      reads: indexedDbReads,
      purge: (nowMs, limit, submit) => submit({ run: (transaction) => purgeReceipts(transaction, nowMs, limit) }),
      source: owner,
      compression: { codec: streamCodec, isEnabled: database.version === compressedFormat },
      guard: (read) => withTimeout(answerMsMax, read() as Promise<never>),
      flush: groupOver(owner, answerMsMax),
      failure: (error, doing) => owner.failure(error, doing),
      async release() {
        await end()
        owner.close()
      },
    }
    const store = adapterStore(adapter, { limits, schedule: queueMicrotask })
    return Object.assign(store, { persisted: askToPersist(storage, persist), lost: connection.whenLost })
  } catch (error) {
    connection?.close()
    hold?.release()
    throw connection?.lost ?? storeFailure(error, `cannot open ${name}`)
  }
}

async function heldBy(hold: Hold, connection: Connection) {
  hold.onStolen = () => connection.lose('STORE_LOCKED', 'another script took over the store lock')
  if (hold.isStolen) hold.onStolen()
  return { identity: await connection.take({}), end: async () => {} }
}

/** Requests persistent storage and returns whether it is granted. Workers can only query the current state. */
async function askToPersist(storage: StorageManager | undefined, ask: boolean): Promise<boolean> {
  try {
    return (await (ask && storage?.persist ? storage.persist() : storage?.persisted())) ?? false
  } catch {
    // Treat an error as a denial: the store also works without persistent storage.
    return false
  }
}
