/** Opens the database and becomes its owner. */
import type { Store } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import type { BasicAdapter } from '../common/adapter.ts'
import { platformRandom, type RandomBytes } from '../common/random.ts'
import type { AdapterStoreOptions } from '../common/store-calls.ts'
import { basicReads } from './basic-reads.ts'
import { Connection } from './connection.ts'
import { compressedFormat, openDatabase, versionFor } from './database.ts'
import { storeFailure } from './failure.ts'
import { groupOver } from './group.ts'
import { takeLease } from './lease.ts'
import { defaultIndexedDbLimits, type IndexedDbLimits } from './limits.ts'
import { browserPlatform, type IndexedDbPlatform } from './platform.ts'
import { streamCodec } from './stream-codec.ts'
import { withTimeout } from './timeout.ts'
import type { IndexedDbTransaction } from './transaction.ts'
import { type Hold, holdLock } from './web-lock.ts'

export interface IndexedDbStoreOptions {
  /** Name of the database within the origin; it is created when missing, and must be a store if it is there. */
  readonly name: string
  readonly limits?: Partial<IndexedDbLimits>
  /**
   * What to do while another page has the store open: `refuse` with `STORE_LOCKED`, the default, or `wait` until that page lets
   * go of it or is closed.
   */
  readonly whenLocked?: 'refuse' | 'wait'
  /** Gives up waiting, which is then refused with `STORE_LOCKED`. */
  readonly signal?: AbortSignal
  /**
   * Asks the browser not to delete the data when it runs out of room. Default `true`. Firefox asks the user: a page that wants to
   * choose the moment says `false` here and calls `navigator.storage.persist()` itself.
   */
  readonly persist?: boolean
  /**
   * Converts the database for good to the format with compressed snapshots, which 0.2.0 and earlier cannot open. Ignored in
   * browsers without `CompressionStream`. Default `false`.
   */
  readonly compress?: boolean
  /** Where store id and fencing token come from. Default: the platform. */
  readonly random?: RandomBytes
  /** Default: what the browser has. */
  readonly platform?: Partial<IndexedDbPlatform>
}

export interface IndexedDbStore extends Store {
  /**
   * Whether the browser keeps the data when it runs out of room; otherwise it may delete all of it, and a new store is there the
   * next time. Never rejects.
   */
  readonly persisted: Promise<boolean>
  /**
   * Resolves when the store is of no more use, with what every call is refused with from then on: `STORE_GONE` when the data was
   * deleted, `STORE_LOCKED` when another page has taken the store. Pending as long as all is well, and after `close`.
   */
  readonly lost: Promise<StoreError>
}

type IndexedDbAdapter = BasicAdapter<Connection, IndexedDbTransaction>

/** Rejects as `openIndexedDbStore` does. */
export async function openWith<S extends object>(
  options: IndexedDbStoreOptions,
  storeOver: (adapter: IndexedDbAdapter, options: AdapterStoreOptions) => S,
): Promise<S & Pick<IndexedDbStore, 'persisted' | 'lost'>> {
  const { name, whenLocked, signal, persist = true, random = platformRandom } = options
  const limits = { ...defaultIndexedDbLimits, ...options.limits }
  const platform = { ...browserPlatform(), ...options.platform }
  const { indexedDB, locks, storage } = platform
  let hold: Hold | undefined
  let connection: Connection | undefined
  try {
    if (!indexedDB) throw new StoreError('STORE_IO', 'this platform has no IndexedDB')
    const wait = whenLocked === 'wait'
    if (locks) hold = await holdLock({ locks, name, wait, signal })
    const { answerMsMax } = limits
    const database = await openDatabase({ indexedDB, name, answerMsMax, version: versionFor(options) })
    connection = new Connection({ database, random, release: () => hold?.release() })
    const { identity, end } = hold
      ? await withTimeout(answerMsMax, heldBy(hold, connection))
      : await takeLease({ connection, platform, leaseMs: limits.leaseMs, wait, signal })
    const owner = connection
    const adapter: IndexedDbAdapter = {
      identity,
      reads: basicReads,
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
    const store = storeOver(adapter, { limits, schedule: queueMicrotask })
    return Object.assign(store, { persisted: askToPersist(storage, persist), lost: connection.whenLost })
  } catch (error) {
    connection?.close()
    hold?.release()
    throw connection?.lost ?? storeFailure(error, `cannot open ${name}`)
  }
}

async function heldBy(hold: Hold, connection: Connection) {
  hold.onStolen = () => connection.lose('STORE_LOCKED', 'another script has stolen the lock of the store')
  if (hold.isStolen) hold.onStolen()
  return { identity: await connection.take({}), end: async () => {} }
}

/** Workers cannot ask; they can look. */
async function askToPersist(storage: StorageManager | undefined, ask: boolean): Promise<boolean> {
  try {
    return (await (ask && storage?.persist ? storage.persist() : storage?.persisted())) ?? false
  } catch {
    // The store works without this promise of the browser, and reports that it does not have it.
    return false
  }
}
