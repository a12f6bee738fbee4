import { closeSync, existsSync, openSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { DamagedStoreError, StoreError, type StoreIdentity } from '@joinery/sync'
import { missingStepsValue } from '@joinery/sync/internal'
import { valueChecksum } from '../common/checksums.ts'
import { createDirectory, syncDirectory } from '../common/directory.ts'
import type { Fence } from '../common/fence.ts'
import {
  beginIdentity,
  continueIdentity,
  type IdentityOptions,
  missingSteps,
  newMark,
  type StoreMark,
} from '../common/identity.ts'
import { type FindGone, watchFile } from '../common/presence.ts'
import type { RandomBytes } from '../common/random.ts'
import { toBytes, toText } from '../common/text.ts'
import { checksumStatements } from './add-checksums.ts'
import type { Counters } from './deferred-index.ts'
import { compareDigests } from './digests.ts'
import { type Peek, peekInto, rollBack, type SqliteDatabase, type SqliteDriver } from './driver.ts'
import { isNoDatabase, isWrongSchema } from './failure.ts'
import type { SqliteLimits } from './limits.ts'
import type { LogFile } from './log-file.ts'
import { applicationId, format, migrations } from './schema.ts'
import { prepareStatements, type Statements } from './statements.ts'

export interface OpenedStore {
  /** The real path of the database file. */
  readonly file: string
  readonly database: SqliteDatabase
  readonly statements: Statements
  readonly fence: Fence
  readonly log: LogFile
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
}

/** Opens the file exclusively, initializes it if empty, and detects whether it was restored or copied. */
export function openStore({ path, driver, random, limits, openLog }: OpenOptions): OpenedStore {
  const file = createFile(path)
  const left = unreleased.get(file)
  if (left !== undefined) releaseDatabase(left, file)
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
    const established = establishIdentity(database, statements, { file, random, isMixed: digests.isMixed })
    try {
      digests.accept()
      const [findFileGone, findLogGone] = [watchFile(file), watchFile(`${file}-wal`)]
      const log = takeOverFlushes(database, () => openLog(`${file}-wal`))
      return { file, database, statements, ...established, log, findFileGone, findLogGone, limits }
    } catch (error) {
      established.fence.close()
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
    ? `; if the file was moved, move ${log} with it, because it holds the latest writes`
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

function damaged(what: string): DamagedStoreError {
  return new DamagedStoreError('STORE_FORMAT', `the store is damaged: ${what}`)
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
  if (version > format) {
    throw new StoreError('STORE_FORMAT', `the store has format ${version}, but this version reads only up to ${format}`)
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
    PRAGMA user_version = ${format};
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

interface StoreRow {
  readonly store_id: Uint8Array
  readonly fence_token: Uint8Array
  readonly transactions: number
  readonly last_position: number
  readonly indexed_to: number
  readonly last_entry: number
  readonly last_document: number
}

/**
 * Reads the store's row. `last_document` is the maximum across all tables. Otherwise a new document could reuse the
 * number of a lost one and inherit its log and snapshot.
 */
const STORE_ROW = `SELECT *, (SELECT coalesce(max(entry), 0) FROM log) AS last_entry, max(
    (SELECT coalesce(max(document), 0) FROM documents), (SELECT coalesce(max(document), 0) FROM snapshots),
    (SELECT coalesce(max(document), 0) FROM log WHERE young IS NULL),
    (SELECT coalesce(max(document), 0) FROM log WHERE entry > indexed_to)) AS last_document
  FROM store`

/** Keeps the store's identity if the fence file matches. Otherwise writes a new identity, then a new fence file. */
function establishIdentity(
  database: SqliteDatabase,
  statements: Statements,
  { file, random, isMixed }: Pick<IdentityOptions, 'random' | 'isMixed'> & { readonly file: string },
): { readonly fence: Fence; readonly identity: StoreIdentity; readonly counters: Counters } {
  const row = database.prepare(STORE_ROW).get() as StoreRow | undefined
  if (row === undefined) throw damaged('the store id is missing')
  const mark = { storeId: toText(row.store_id), token: row.fence_token, transactions: row.transactions }
  const noted = statements.value.get(toBytes(missingStepsValue)) as { readonly value: Uint8Array } | undefined
  const notedMissing = noted && Buffer.from(noted.value).toString()
  const options = { mark, fencePath: `${file}.fence`, random, notedMissing, isMixed }
  if (row.fence_token.length === 0 && existsSync(options.fencePath)) {
    throw damaged(`all of its data was in ${file}-wal, which is missing or damaged`)
  }
  const established = continueIdentity(options) ?? beginIdentity(options, remark(database, statements, options))
  const { last_position: lastPosition, last_entry: lastEntry, last_document: lastDocument, indexed_to: indexedTo } = row
  const counters = {
    transactions: established.mark.transactions,
    lastPosition,
    lastEntry,
    lastDocument,
    indexedTo,
    unindexedBytes: 0,
  }
  return { identity: established.identity, fence: established.fence, counters }
}

function remark(database: SqliteDatabase, { putValue }: Statements, options: IdentityOptions): StoreMark {
  const mark = newMark(options)
  const rename = database.prepare('UPDATE store SET store_id = ?, fence_token = ?, transactions = ?')
  const missing = String(missingSteps(options))
  database.exec('BEGIN')
  try {
    rename.run(toBytes(mark.storeId), mark.token, mark.transactions)
    if (missing !== '0')
      putValue.run(toBytes(missingStepsValue), toBytes(missing), valueChecksum(missingStepsValue, missing))
    database.exec('COMMIT')
  } catch (error) {
    rollBack(database)
    throw error
  }
  return mark
}

/**
 * Closes the database and releases its lock.
 *
 * `close` alone is not enough, because statements keep the connection and its lock alive until they are garbage
 * collected (`driver.ts`). Leaving WAL mode allows the lock to be released first, and also removes the WAL file.
 *
 * If that fails, as on a full disk, closing would leak the lock. The connection is then kept, and released before the
 * file is next opened.
 */
export function releaseDatabase(database: SqliteDatabase, file: string): void {
  unreleased.set(file, database)
  database.exec(
    'PRAGMA synchronous = FULL; PRAGMA journal_mode = DELETE; PRAGMA locking_mode = NORMAL; SELECT 1 FROM sqlite_schema',
  )
  unreleased.delete(file)
  database.close()
}

/**
 * Closes a database whose file is no longer at its path. Leaving WAL mode would delete the WAL by path, which may now
 * belong to another store. A checkpoint uses only open handles: it writes the last transactions to the moved database
 * and empties the WAL that was left behind.
 */
export function releaseMovedDatabase(database: SqliteDatabase): void {
  try {
    database.exec('PRAGMA wal_checkpoint(TRUNCATE)')
  } finally {
    database.close()
  }
}

/** Connections that could not be released, by real path. */
const unreleased = new Map<string, SqliteDatabase>()
