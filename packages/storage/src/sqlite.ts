/**
 * A store in a single SQLite file.
 *
 * One process owns the file. Concurrent commits share a transaction and resolve once it is flushed. Flushing does not
 * block the event loop. `sqlite/DESIGN.md` explains why this is durable and how a restored backup is detected.
 */
import { dirname } from 'node:path'
import type { Store } from '@joinery/sync'
import { currentReads } from './common/current-records.ts'
import { type DiskSpace, fullDisk } from './common/disk-space.ts'
import { type ForgettingAdapter, forgettingStore } from './common/forgetting-store.ts'
import { possibleLoss } from './common/loss.ts'
import { type Presence, watchPresence } from './common/presence.ts'
import { platformRandom, type RandomBytes } from './common/random.ts'
import { type Select, sqlReads } from './common/sql-reads.ts'
import { withStandIn } from './common/stand-in.ts'
import { saveCounters, withStructure } from './common/structure.ts'
import { zlibCodec } from './common/zlib-codec.ts'
import { loadDriver, rollBack, type SqliteDriver } from './sqlite/driver.ts'
import { storeFailure } from './sqlite/failure.ts'
import { Group } from './sqlite/group.ts'
import { endJournal } from './sqlite/journal/lifecycle.ts'
import { defaultSqliteLimits, type SqliteLimits } from './sqlite/limits.ts'
import { type LogFile, openLogFile } from './sqlite/log-file.ts'
import { type OpenedStore, openStore } from './sqlite/open.ts'
import { releaseDatabase, releaseMovedDatabase } from './sqlite/release.ts'
import { scrub } from './sqlite/scrub.ts'
import { selectFrom } from './sqlite/select.ts'
import { sqliteStructure } from './sqlite/structure.ts'
import type { SqliteTransaction } from './sqlite/transaction.ts'
import { readUsage } from './sqlite/usage.ts'

export type { DiskSpace, LogFile, RandomBytes, SqliteDriver, SqliteLimits }

/** Options for opening a store in a SQLite file. */
export interface SqliteStoreOptions {
  /** The database file; it and its directory are created when missing. `PATH-wal` and `PATH.fence` appear beside it. */
  readonly path: string
  /**
   * Makes edits durable in `PATH.journal`, from which SQLite gets them in bulk. This is faster for frequent small
   * commits. `close` removes the file; after a crash it belongs to the database. Default: false.
   */
  readonly journal?: boolean
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<SqliteLimits>
  /** The source of randomness for the store id and fencing token. Default: `crypto.getRandomValues`. */
  readonly random?: RandomBytes
  /** A driver compatible with `node:sqlite`. Default: `node:sqlite`, or else `@photostructure/sqlite`. */
  readonly driver?: SqliteDriver
  /** Returns the disk space for a directory. Default: queries the file system. */
  readonly space?: (directory: string) => DiskSpace
  /** Defers a flush until the current event loop turn's I/O has been handled. Default: `setImmediate`. */
  readonly schedule?: (run: () => void) => void
  /** Opens the write-ahead log, and the journal, for flushing. The default uses asynchronous `fdatasync`. */
  readonly openLog?: (path: string) => LogFile
}

/**
 * Opens the store. Rejects with `STORE_LOCKED` if the file is in use, `STORE_FORMAT` if it is not a store or has a
 * newer format, `STORE_ARGUMENT` or `STORE_IO`.
 */
export async function sqliteStore(options: SqliteStoreOptions): Promise<Store> {
  const { path, random = platformRandom, schedule = setImmediate, openLog = openLogFile, space } = options
  const limits = { ...defaultSqliteLimits, ...options.limits }
  try {
    const driver = options.driver ?? (await loadDriver())
    const opened = openStore({ path, driver, random, limits, openLog, wantsJournal: options.journal === true })
    const { journal } = opened
    const full = fullDisk(dirname(opened.file), limits.freeBytesMin, space)
    const { lost, lose } = possibleLoss()
    const presence = watchPresence(
      () => opened.findFileGone() ?? opened.findLogGone() ?? journal?.file.findGone(),
      lose,
    )
    const group = new Group({ ...opened, presence, full, lose })
    const adapter: ForgettingAdapter<Select, SqliteTransaction> = {
      identity: opened.identity,
      lost,
      full,
      compression: { codec: zlibCodec, isEnabled: true },
      reads: currentReads(sqlReads),
      source: selectFrom(opened, () => journal?.backlog.apply()),
      guard: (read) => group.read(read),
      flush: (writes) => group.flush(writes),
      purge: (nowMs, limit, submit) =>
        submit({ isSmall: true, run: (transaction) => transaction.purgeReceipts(nowMs, limit) }),
      forgetting: (keys) => ({ isSmall: true, run: (transaction) => transaction.forget(keys) }),
      usage(tenant) {
        journal?.backlog.apply()
        return readUsage(opened, tenant)
      },
      scrub: async () => group.read(() => scrub(opened)),
      failure: storeFailure,
      release: () => release(opened, presence, group),
    }
    const store = forgettingStore(adapter, { limits, schedule })
    const structure = sqliteStructure(opened, () => saveCounters(store))
    return withStructure(withStandIn(store, presence), structure, storeFailure)
  } catch (error) {
    throw storeFailure(error, `cannot open ${path}`)
  }
}

function release(opened: OpenedStore, presence: Presence, { hasFailed }: Group): void {
  const { log, journal, database, file, fence, findFileGone } = opened
  presence.close()
  try {
    // After a failed flush, the journal may have the only durable copy of acknowledged writes.
    if (hasFailed) rollBack(database)
    else if (journal) endJournal(database, journal)
  } finally {
    fence.close()
    journal?.close()
    log.close()
    if (findFileGone() === undefined) releaseDatabase(database, file)
    else releaseMovedDatabase(database)
  }
}
