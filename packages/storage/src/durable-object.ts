/**
 * A store in the SQLite database of a Cloudflare Durable Object, and a file store in R2. Requires `nodejs_compat`.
 *
 * The names of the store's tables start with `joinery_`. It leaves other tables, keys and the alarm alone.
 */
import { type NewEntry, type Store, StoreError } from '@joinery/sync'
import { type ForgettingAdapter, forgettingStore } from './common/forgetting-store.ts'
import { platformRandom, type RandomBytes } from './common/random.ts'
import { type Select, sqlReads } from './common/sql-reads.ts'
import { zlibCodec } from './common/zlib-codec.ts'
import { storeFailure } from './durable-object/failure.ts'
import { objectGroup } from './durable-object/group.ts'
import { type DurableObjectLimits, defaultDurableObjectLimits } from './durable-object/limits.ts'
import { type OpenedStore, openStore } from './durable-object/open.ts'
import type { ObjectStorage } from './durable-object/platform.ts'
import { selectFrom } from './sqlite/select.ts'
import type { SqliteTransaction } from './sqlite/transaction.ts'
import { readUsage } from './sqlite/usage.ts'

export { hasStore } from './durable-object/open.ts'
export type { ObjectSql } from './durable-object/platform.ts'
export { type R2Bucket, r2Files } from './files/r2.ts'
export type { DurableObjectLimits, ObjectStorage }

/** Options for opening a store in a Durable Object. */
export interface DurableObjectStoreOptions {
  /**
   * The store gets a new id if this text differs from the one it was last opened with. Set it to a new value before
   * each point-in-time recovery, which the store cannot detect otherwise. Default: the empty string.
   */
  readonly epoch?: string | undefined
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<DurableObjectLimits>
  /** Selects log entries, such as revocations, that may exceed `databaseBytesMax` by up to 50 MB. Default: none. */
  readonly isEssential?: (entry: NewEntry) => boolean
  /** The source of randomness for the store id. Default: `crypto.getRandomValues`. */
  readonly random?: RandomBytes
}

const inUse = new WeakSet<ObjectStorage>()

/**
 * Opens the store in `ctx.storage`, and creates it if it is missing. Opening an existing store writes nothing.
 *
 * Rejects with `STORE_LOCKED` if it is already open, `STORE_FORMAT` if it has a newer format, `STORE_ARGUMENT` if the
 * object is not backed by SQLite, or `STORE_IO`.
 */
export async function durableObjectStore(
  storage: ObjectStorage,
  options: DurableObjectStoreOptions = {},
): Promise<Store> {
  const { epoch = '', random = platformRandom } = options
  const limits = { ...defaultDurableObjectLimits, ...options.limits }
  if (inUse.has(storage)) throw new StoreError('STORE_LOCKED', 'the store of this Durable Object is already open')
  try {
    inUse.add(storage)
    const opened = openStore(storage, { epoch, random, limits })
    await storage.sync()
    return forgettingStore(adapterOf(storage, opened, limits, options), {
      limits,
      schedule: (run) => setTimeout(run, 0),
    })
  } catch (error) {
    inUse.delete(storage)
    throw storeFailure(error, 'cannot open the store of this Durable Object')
  }
}

function adapterOf(
  storage: ObjectStorage,
  opened: OpenedStore,
  limits: DurableObjectLimits,
  { isEssential = () => false }: DurableObjectStoreOptions,
): ForgettingAdapter<Select, SqliteTransaction> {
  return {
    ...objectGroup(storage, opened, limits, isEssential),
    identity: opened.identity,
    compression: zlibCodec,
    reads: sqlReads,
    source: selectFrom(opened),
    purge: (nowMs, limit, submit) => submit({ run: (transaction) => transaction.purgeReceipts(nowMs, limit) }),
    forgetting: (keys) => ({ run: (transaction) => transaction.forget(keys) }),
    usage: (tenant) => readUsage(opened, tenant),
    scrub: async () => 'deleted data may remain in free database pages, and in 30 days of point-in-time recovery',
    failure: storeFailure,
    release: () => void inUse.delete(storage),
  }
}
