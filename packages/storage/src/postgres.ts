/**
 * A store in a PostgreSQL schema, which several processes (owners) may have open at once.
 *
 * Commits from the same event loop turn share a transaction. `postgres/DESIGN.md` explains how owners are isolated,
 * what happens when a connection is lost, and which restored backups are detected.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { type Store, StoreError } from '@joinery/sync'
import type { Pool } from 'pg'
import type { Adapter } from './common/adapter.ts'
import { adapterStore } from './common/adapter-store.ts'
import { currentReads } from './common/current-records.ts'
import { loadDriver } from './common/driver.ts'
import { possibleLoss } from './common/loss.ts'
import { refused } from './common/outcome.ts'
import { platformRandom, type RandomBytes } from './common/random.ts'
import { type Select, sqlReads } from './common/sql-reads.ts'
import { withStructure } from './common/structure.ts'
import { zlibCodec } from './common/zlib-codec.ts'
import { type Address, addressOf } from './postgres/address.ts'
import { connectionPool } from './postgres/connection-pool.ts'
import { openDocumentLocks } from './postgres/document-locks.ts'
import { storeFailure } from './postgres/failure.ts'
import { defaultPostgresLimits, type PostgresLimits } from './postgres/limits.ts'
import type { OpenedData } from './postgres/owner-slot.ts'
import { inspectStore } from './postgres/reader.ts'
import { purgeReceipts, readUsage, selectFrom } from './postgres/select.ts'
import { openSession, type SessionOptions } from './postgres/session.ts'
import { postgresStructure } from './postgres/structure.ts'
import type { PostgresTransaction } from './postgres/transaction.ts'
import type { Wait } from './postgres/wait.ts'
import { openWriter } from './postgres/writer.ts'

export type { PostgresLimits, RandomBytes }

/** Options for opening a store in a PostgreSQL database. */
export interface PostgresStoreOptions {
  /**
   * `postgres://user@host:port/database`, with one host or several. Omitted parts come from the libpq environment
   * variables (`PGHOST`, `PGPASSWORD`, …) and from `~/.pgpass`, which is the recommended place for a password.
   * `sslmode` is `verify-full` by default, except for loopback addresses and sockets.
   */
  readonly url: string
  /** The schema that holds the store. It is created if missing. Default `joinery`. */
  readonly schema?: string
  /** Whether to create a missing store instead of rejecting with `STORE_ARGUMENT`. Default true. */
  readonly mayCreate?: boolean
  /**
   * Opens an existing store for reading only, which works on a read-only database and on a replica. Writes are rejected
   * with `STORE_ARGUMENT`. Default false.
   */
  readonly readOnly?: boolean
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<PostgresLimits>
  /** The source of randomness for the store id. Default: `crypto.getRandomValues`. */
  readonly random?: RandomBytes
  /** Defers a flush until the current event loop turn's I/O has been handled. Default: `setImmediate`. */
  readonly schedule?: (run: () => void) => void
  /** The sleep function used between reconnection attempts and health checks. Default: a standard timer. */
  readonly wait?: Wait
}

const platformWait: Wait = async (ms, signal) => {
  await delay(ms, undefined, signal && { signal }).catch(() => {
    // Ignore the abort error: the signal only ends the wait early.
  })
}

/**
 * Opens the store, claims a per-process slot and listens for other processes' commits. Rejects with `STORE_LOCKED` if
 * all slots are taken, `STORE_FORMAT` if the schema is not a store or is too new, `STORE_ARGUMENT` or `STORE_IO`.
 */
export async function postgresStore(options: PostgresStoreOptions): Promise<Store> {
  const {
    random = platformRandom,
    mayCreate = true,
    readOnly = false,
    schedule = setImmediate,
    wait = platformWait,
  } = options
  const limits = { ...defaultPostgresLimits, ...options.limits }
  const driver = await loadDriver('pg', () => import('pg'))
  const schema = options.schema ?? 'joinery'
  const address = addressOf(options.url, { driver, schema, limits, isReadOnly: readOnly })
  try {
    const { lost, lose } = possibleLoss()
    const slot = { schema, mayCreate: mayCreate && !readOnly, seatsMax: limits.seatsMax, random }
    const { data, pool, reached, writing } = await (readOnly ? openToRead : openToWrite)({ address, slot, wait, lose })
    const entryChecksum = data.hasMovableChecksums ? 'coalesce(log.checksum, movable_checksum)' : 'log.checksum'
    const adapter: PostgresAdapter = {
      identity: data.identity,
      lost,
      compression: zlibCodec,
      reads: currentReads(sqlReads),
      source: selectFrom(pool, reached, entryChecksum),
      usage: (tenant) => readUsage(pool, tenant),
      failure: storeFailure,
      ...writing,
    }
    const structure = postgresStructure(pool, entryChecksum)
    return withStructure(adapterStore(adapter, { limits, schedule }), structure, storeFailure)
  } catch (error) {
    throw storeFailure(error, 'cannot open the PostgreSQL store')
  }
}

type PostgresAdapter = Adapter<Select, PostgresTransaction>

interface Opened {
  readonly data: OpenedData
  /** The address of the data that was opened. */
  readonly reached: Address
  readonly pool: Pool
  readonly writing: Pick<PostgresAdapter, 'flush' | 'purge' | 'watch' | 'turn' | 'release'>
}

async function openToWrite(options: SessionOptions): Promise<Opened> {
  const { wait, lose } = options
  const session = await openSession(options)
  const { address, slot, sender } = session
  const { schema, limits } = address
  const pool = connectionPool(address, limits.readConnectionsMax)
  const locks = openDocumentLocks({ address, sender, wait })
  const writer = openWriter({ address, slot, sender, schema, limits, wait, lose })
  const writing: Opened['writing'] = {
    flush: (writes) => writer.flush(writes),
    purge: (nowMs, limit) => purgeReceipts(pool, nowMs, limit),
    watch: (listener) => session.watch(listener),
    turn: (key, isUnheard) => locks.acquire(key, isUnheard),
    async release() {
      await Promise.all([pool.end(), locks.close(), writer.close(), session.close()])
    },
  }
  return { data: slot, reached: address, pool, writing }
}

async function openToRead(options: SessionOptions): Promise<Opened> {
  const { address, lose } = options
  const data = (await inspectStore(address)) ?? (await upgrade(options))
  // Stay with this server, because another one may lag behind what was already read.
  const reached = { ...address, servers: address.servers.slice(0, 1), opened: { place: data.place, lose } }
  const pool = connectionPool(reached, address.limits.readConnectionsMax)
  const refusal = () => new StoreError('STORE_ARGUMENT', 'the store was opened for reading only')
  const writing: Opened['writing'] = {
    flush: async (writes) => writes.map(() => refused(refusal())),
    purge: () => Promise.reject(refusal()),
    release: () => pool.end(),
  }
  return { data, reached, pool, writing }
}

/** Opens the store as a writer, which brings its schema up to date. */
async function upgrade(options: SessionOptions): Promise<OpenedData> {
  const session = await openSession({ ...options, address: { ...options.address, isReadOnly: false } })
  await session.close()
  return session.slot
}
