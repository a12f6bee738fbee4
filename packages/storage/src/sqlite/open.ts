import { closeSync, existsSync, openSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import type { StoreIdentity } from '@joinery/sync'
import { DamagedStoreError, StoreError } from '@joinery/sync/internal/store'
import { createDirectory, syncDirectory } from '../common/directory.ts'
import type { Fence } from '../common/fence.ts'
import { type FindGone, watchFile } from '../common/file-watch.ts'
import type { RandomBytes } from '../common/random.ts'
import { checksumStatements } from './add-checksums.ts'
import type { Counters } from './deferred-index.ts'
import { compareDigests } from './digests.ts'
import { type Peek, peekInto, type SqliteDatabase, type SqliteDriver } from './driver.ts'
import { damaged, isNoDatabase, isWrongSchema } from './failure.ts'
import { journalPath } from './journal/file.ts'
import { type AttachedJournal, recoverJournal, startJournal } from './journal/lifecycle.ts'
import type { SqliteLimits } from './limits.ts'
import type { LogFile } from './log-file.ts'
import { releaseDatabase, releaseLeftOver } from './release.ts'
import { applicationId, format, hasJournal, journalFormat, migrations } from './schema.ts'
import { prepareStatements, type Statements } from './statements.ts'
import { establishIdentity, readStoreRow } from './store-row.ts'

export interface OpenedStore {
  /** The real path of the database file. */
  readonly file: string
  readonly database: SqliteDatabase
  readonly statements: Statements
  readonly fence: Fence
  readonly log: LogFile
  readonly journal: AttachedJournal | undefined
  /** Detects that the database file was deleted, moved or replaced. */
  readonly findFileGone: FindGone
  readonly findLogGone: FindGone
  readonly counters: Counters
  readonly identity: StoreIdentity
  readonly limits: SqliteLimits
}

export interface OpenOptions {
  readonly path: string
  readonly driver: SqliteDriver
  readonly random: RandomBytes
  readonly limits: SqliteLimits
  readonly openLog: (path: string) => LogFile
  readonly wantsJournal: boolean
}

/** Opens the file exclusively, initializes it if empty, and detects whether it was restored or copied. */
export function openStore({ path, driver, random, limits, openLog, wantsJournal }: OpenOptions): OpenedStore {
  const file = createFile(path)
  releaseLeftOver(file)
  const hadLog = existsSync(`${file}-wal`)
  const database = driver.open(file)
  try {
    const peek = peekInto(database)
    takeOwnership(database, peek, statSync(file).size <= limits.upgradedBytesMax)
    if (statSync(file).size <= limits.checkedBytesMax) requireWhole(peek)
  } catch (error) {
    // No statements were prepared, so closing releases the lock immediately and leaves a foreign file unchanged.
    database.close()
    throw existsSync(`${file}.fence`) ? damagedIfUnreadable(error) : error
  }
  try {
    configure(database, limits)
    const statements = prepare(database)
    const digests = compareDigests(database, statSync(file).size <= limits.checkedBytesMax)
    const { name, counters } = readStoreRow(database)
    const context = { file, database, statements, counters, limits }
    const left = recoverJournal(context, name.token, hadLog)
    const { fence, identity, mark } = establishIdentity(context, { name, left, random, isMixed: digests.isMixed })
    try {
      digests.accept()
      const journal = startJournal(context, { left, token: mark.token, isWanted: wantsJournal })
      const [findFileGone, findLogGone] = [watchFile(file), watchFile(`${file}-wal`)]
      const log = takeOverFlushes(database, () => openLog(`${file}-wal`))
      return { file, database, statements, counters, fence, identity, log, journal, findFileGone, findLogGone, limits }
    } catch (error) {
      fence.close()
      throw error
    }
  } catch (error) {
    try {
      releaseDatabase(database, file)
    } catch {
      // Report the original error, which is more informative.
    }
    throw error
  }
}

/**
 * Creates the file with owner-only permissions if it is missing. Returns its real path, so that the fence is placed
 * next to the actual file and not next to a symbolic link.
 *
 * Never opens an existing file, because closing it would release any POSIX locks that this process holds on it.
 */
function createFile(path: string): string {
  if (basename(path) === ':memory:') throw new StoreError('STORE_ARGUMENT', 'use memoryStore() instead of ":memory:"')
  const absolute = resolve(path)
  const directory = dirname(absolute)
  requireNotGone(absolute)
  createDirectory(directory)
  try {
    closeSync(openSync(absolute, 'wx', 0o600))
    syncDirectory(directory)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
  return realpathSync(absolute)
}

/** Throws if a store existed here but its file is now missing or empty, as SQLite would then delete the WAL. */
function requireNotGone(path: string): void {
  const isThere = existsSync(path)
  const file = isThere ? realpathSync(path) : path
  if (isThere && statSync(file).size > 0) return
  const left = ['.fence', '-wal']
    .map((end) => file + end)
    .filter(existsSync)
    .join(' and ')
  if (left === '') return
  const log = `${file}-wal`
  const caution = existsSync(log)
    ? `; if the file was moved, move ${log} and any ${journalPath(file)} with it, because they hold the latest writes`
    : ''
  throw damaged(
    `the database file ${isThere ? 'is empty' : 'is missing'}; to start over, remove ${left} as well${caution}`,
  )
}

/** Tables in which a corrupt index would silently hide rows. Elsewhere, document heads reveal missing rows. */
const TABLES_FOUND_BY_NAME = ['tenants', 'documents', 'receipts', 'host_values']

/** Checks the structure of the file. The content of a row is checked when it is read. */
function requireWhole(peek: Peek): void {
  const requireOk = (found: unknown) => {
    if (found !== 'ok') throw damaged(String(found))
  }
  requireOk(peek('quick_check', 'pragma_quick_check'))
  for (const table of TABLES_FOUND_BY_NAME) requireOk(peek('integrity_check', `pragma_integrity_check('${table}')`))
}

/** Converts SQLITE_NOTADB to a damage error. Used when a fence file shows that this was once a store. */
function damagedIfUnreadable(error: unknown): unknown {
  if (!isNoDatabase(error)) return error
  return new DamagedStoreError('STORE_FORMAT', 'the store is damaged: the file is no longer a SQLite database', {
    cause: error,
  })
}

/** Locks the file until it is closed or the process exits, then checks its format and upgrades it if needed. */
function takeOwnership(database: SqliteDatabase, peek: Peek, isSmall: boolean): void {
  database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; BEGIN EXCLUSIVE; COMMIT')
  const application = peek('application_id', 'pragma_application_id')
  const version = Number(peek('user_version', 'pragma_user_version'))
  const isEmpty = peek('count(*)', 'sqlite_schema') === 0
  if (application === 0 && version === 0 && isEmpty) {
    bringUpToDate(database, 0, newStore)
    return
  }
  if (application !== applicationId) throw new StoreError('STORE_FORMAT', 'this SQLite file is not a Joinery store')
  if (version > journalFormat) {
    throw new StoreError(
      'STORE_FORMAT',
      `the store has format ${version}, but this version reads only up to ${journalFormat}`,
    )
  }
  if (version < 1) throw new StoreError('STORE_FORMAT', `the store has format ${version}, which is invalid`)
  if (version < format) upgrade(database, version, isSmall && version < CHECKSUMS_FORMAT)
}

/** The first format with checksums. */
export const CHECKSUMS_FORMAT = 4

/** Upgrades an older store, or throws if its tables do not match. The caller rolls back by closing the database. */
function upgrade(database: SqliteDatabase, version: number, addsChecksums: boolean): void {
  try {
    bringUpToDate(database, version, addsChecksums ? checksumStatements(database) : '')
  } catch (error) {
    if (!isWrongSchema(error)) throw error
    throw new StoreError('STORE_FORMAT', `the database tables do not match format ${version}`, { cause: error })
  }
}

/**
 * Runs all pending migrations in one transaction. A new store is initialized before WAL mode is enabled, so that the
 * main file's header always identifies it.
 */
function bringUpToDate(database: SqliteDatabase, version: number, afterwards: string): void {
  database.exec(`BEGIN;
    PRAGMA application_id = ${applicationId};
    PRAGMA user_version = ${hasJournal(version) ? journalFormat : format};
    ${migrations.slice(version).join('')}
    ${afterwards}
    COMMIT;`)
}

export const newStore: string = `INSERT INTO store (one, store_id, fence_token, transactions, last_position) VALUES (1, x'', x'', 0, 0);`

function configure(database: SqliteDatabase, limits: SqliteLimits): void {
  // On macOS, durability requires `fullfsync`. It has no effect elsewhere.
  database.exec(`PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    PRAGMA fullfsync = ON;
    PRAGMA checkpoint_fullfsync = ON;
    PRAGMA wal_autocheckpoint = ${limits.checkpointPagesMax};
    PRAGMA journal_size_limit = ${limits.walBytesMax};
    PRAGMA cache_size = -${Math.ceil(limits.cacheBytesMax / 1024)};
    PRAGMA temp_store = MEMORY;
    PRAGMA trusted_schema = OFF;`)
  const { journal_mode: journal } = database.prepare('PRAGMA journal_mode').get() as { journal_mode: string }
  const { synchronous } = database.prepare('PRAGMA synchronous').get() as { synchronous: number }
  if (journal !== 'wal') throw new StoreError('STORE_IO', `expected SQLite journal_mode "wal", got "${journal}"`)
  if (synchronous !== 2) throw new StoreError('STORE_IO', 'SQLite did not apply PRAGMA synchronous = FULL')
}

/**
 * Stops `COMMIT` from waiting for the disk, so that `group.ts` can flush the WAL asynchronously. SQLite still flushes
 * around checkpoints, where write order matters.
 */
function takeOverFlushes(database: SqliteDatabase, openLog: () => LogFile): LogFile {
  database.exec('PRAGMA synchronous = NORMAL')
  const { synchronous } = database.prepare('PRAGMA synchronous').get() as { synchronous: number }
  if (synchronous !== 1) throw new StoreError('STORE_IO', 'SQLite did not apply PRAGMA synchronous = NORMAL')
  return openLog()
}

/** Prepares all statements. The schema is already loaded, so a failure means wrong tables, not an I/O error. */
function prepare(database: SqliteDatabase): Statements {
  try {
    return prepareStatements(database)
  } catch (error) {
    throw new StoreError('STORE_FORMAT', 'the database tables do not match the Joinery store schema', { cause: error })
  }
}
