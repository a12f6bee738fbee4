/**
 * A store in a schema of a PostgreSQL database, which several processes may have open at once.
 *
 * Commits that arrive in one turn share a transaction. `DESIGN.md` says how owners are kept apart, what happens when a
 * connection is lost, and which restored backups are noticed.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { Store } from '@joinery/sync'
import type { Adapter } from './common/adapter.ts'
import { adapterStore } from './common/adapter-store.ts'
import { currentReads } from './common/current-records.ts'
import { loadDriver } from './common/driver.ts'
import { possibleLoss } from './common/loss.ts'
import { platformRandom, type RandomBytes } from './common/random.ts'
import { type Select, sqlReads } from './common/sql-reads.ts'
import { withStructure } from './common/structure.ts'
import { zlibCodec } from './common/zlib-codec.ts'
import { addressOf } from './postgres/address.ts'
import { connectionPool } from './postgres/connection-pool.ts'
import { openDocumentLocks } from './postgres/document-locks.ts'
import { storeFailure } from './postgres/failure.ts'
import { defaultPostgresLimits, type PostgresLimits } from './postgres/limits.ts'
import { purgeReceipts, readUsage, selectFrom } from './postgres/select.ts'
import { openSession } from './postgres/session.ts'
import { postgresStructure } from './postgres/structure.ts'
import type { PostgresTransaction } from './postgres/transaction.ts'
import type { Wait } from './postgres/wait.ts'
import { openWriter } from './postgres/writer.ts'

export type { PostgresLimits, RandomBytes }

export interface PostgresStoreOptions {
  /**
   * `postgres://user@host:port/database`. What is left out comes from the variables of libpq (`PGHOST`, `PGPASSWORD`, …) and
   * from `~/.pgpass`, which is the better place for a password.
   */
  readonly url: string
  /** The schema that holds the store; made when missing. Default `joinery`. */
  readonly schema?: string
  /** Whether a store that is missing is made. Without, it is refused with `STORE_ARGUMENT`. Default true. */
  readonly mayCreate?: boolean
  /**
   * Converts the store for good to the format with compressed snapshots, which 0.2.0 and earlier cannot open. Refused with
   * `STORE_LOCKED` while one of them has it open. Default false.
   */
  readonly compress?: boolean
  readonly limits?: Partial<PostgresLimits>
  /** Where the store id comes from. Default: the platform. */
  readonly random?: RandomBytes
  /** Puts off a flush until the input of this turn was handled. Default: `setImmediate`. */
  readonly schedule?: (run: () => void) => void
  /** Paces attempts to connect again, and looks at the connection that listens. Default: the platform's timer. */
  readonly wait?: Wait
}

const platformWait: Wait = async (ms, signal) => {
  await delay(ms, undefined, signal && { signal }).catch(() => {
    // The signal has cut the wait short, which is not a failure.
  })
}

/**
 * Opens the store, claims an owner slot and listens for the commits of other owners. Refused with `STORE_LOCKED`
 * when all slots are taken, `STORE_FORMAT` when the schema is something else or newer, `STORE_ARGUMENT`, `STORE_IO`.
 */
export async function postgresStore(options: PostgresStoreOptions): Promise<Store> {
  const {
    random = platformRandom,
    mayCreate = true,
    compress = false,
    schedule = setImmediate,
    wait = platformWait,
  } = options
  const limits = { ...defaultPostgresLimits, ...options.limits }
  const driver = await loadDriver('pg', () => import('pg'))
  const address = addressOf(options.url, { driver, schema: options.schema ?? 'joinery', limits })
  try {
    const { schema } = address
    const session = await openSession({
      address,
      slot: { schema, mayCreate, compress, seatsMax: limits.seatsMax, random },
      wait,
    })
    const { slot, sender } = session
    const pool = connectionPool(address, limits.readConnectionsMax)
    const locks = openDocumentLocks({ address, sender, wait })
    const { lost, lose } = possibleLoss()
    const writer = openWriter({ address, slot, sender, schema, limits, wait, lose })
    const adapter: Adapter<Select, PostgresTransaction> = {
      identity: slot.identity,
      lost,
      compression: { codec: zlibCodec, isEnabled: slot.isCompressed },
      reads: currentReads(sqlReads),
      source: selectFrom(pool),
      flush: (writes) => writer.flush(writes),
      purge: (nowMs, limit) => purgeReceipts(pool, nowMs, limit),
      watch: (listener) => session.watch(listener),
      turn: (key, isUnheard) => locks.acquire(key, isUnheard),
      usage: (tenant) => readUsage(pool, tenant),
      failure: storeFailure,
      async release() {
        await Promise.all([pool.end(), locks.close(), writer.close(), session.close()])
      },
    }
    const shared = {
      ...limits,
      /** Grows with the number of owners that write: each of their commits is work for the database and for all of them. */
      get gatherMsMax() {
        return limits.gatherMsMax * session.writers()
      },
    }
    return withStructure(adapterStore(adapter, { limits: shared, schedule }), postgresStructure(pool), storeFailure)
  } catch (error) {
    throw storeFailure(error, 'cannot open the PostgreSQL store')
  }
}
