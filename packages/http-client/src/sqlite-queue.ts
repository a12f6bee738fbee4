/** A queue in one SQLite file, owned by one process at a time. Node only. */
import { closeSync, mkdirSync, openSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { DatabaseSync, type StatementSync } from 'node:sqlite'
import { type ClientError, type ClientErrorCode, queueError, refuse } from './errors.ts'
import type { Queue, QueueChange } from './queue/port.ts'

/** Options of `sqliteQueue`. */
export interface SqliteQueueOptions {
  /** The path of the database file. A missing file or directory is created with owner-only access. */
  readonly path: string
}

/** "JnrQ" in ASCII. Distinguishes a queue file from other SQLite databases. */
const APPLICATION_ID = 0x4a6e7251
const FORMAT = 1

/** SQLite result codes that map to a more specific error than `CLIENT_QUEUE_IO`. */
const codes: Readonly<Record<number, ClientErrorCode>> = {
  5: 'CLIENT_QUEUE_LOCKED', // SQLITE_BUSY
  6: 'CLIENT_QUEUE_LOCKED', // SQLITE_LOCKED
  11: 'CLIENT_QUEUE_CORRUPT', // SQLITE_CORRUPT
  26: 'CLIENT_QUEUE_FOREIGN', // SQLITE_NOTADB
}

/**
 * Opens the queue in a file. Throws `CLIENT_QUEUE_LOCKED` if another process has it open, `CLIENT_QUEUE_FOREIGN` if the
 * file is not a queue, `CLIENT_QUEUE_CORRUPT` or `CLIENT_QUEUE_IO`.
 */
export async function sqliteQueue(options: SqliteQueueOptions): Promise<Queue> {
  const path = resolve(options.path)
  try {
    createFile(path)
    const database = new DatabaseSync(path)
    try {
      takeOwnership(database)
      return new SqliteQueue(database)
    } catch (error) {
      database.close()
      throw error
    }
  } catch (error) {
    throw asClientError(error, `cannot open ${path}`)
  }
}

class SqliteQueue implements Queue {
  readonly #database: DatabaseSync
  readonly #set: StatementSync
  readonly #delete: StatementSync
  #closed = false

  constructor(database: DatabaseSync) {
    this.#database = database
    this.#set = database.prepare(
      'INSERT INTO record (key, value) VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value',
    )
    this.#delete = database.prepare('DELETE FROM record WHERE key = ?')
  }

  async read(): Promise<ReadonlyMap<string, string>> {
    this.#requireOpen()
    try {
      const rows = this.#database.prepare('SELECT key, value FROM record ORDER BY key').all()
      return new Map(
        (rows as { key: Uint8Array; value: Uint8Array }[]).map(({ key, value }) => [text(key), text(value)]),
      )
    } catch (error) {
      throw asClientError(error, 'cannot read the queue')
    }
  }

  async write(changes: readonly QueueChange[]): Promise<void> {
    this.#requireOpen()
    try {
      this.#database.exec('BEGIN')
      for (const [key, value] of changes) {
        if (value === undefined) this.#delete.run(bytes(key))
        else this.#set.run(bytes(key), bytes(value))
      }
      this.#database.exec('COMMIT')
    } catch (error) {
      this.#rollBack()
      throw asClientError(error, 'cannot write the queue')
    }
  }

  #rollBack(): void {
    try {
      this.#database.exec('ROLLBACK')
    } catch {
      // Ignore the error: SQLite has already rolled back, or the disk is gone. The caller reports the first error.
    }
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    try {
      // Release the lock explicitly: until they are garbage collected, statements keep a closed database locked.
      this.#database.exec('PRAGMA journal_mode = DELETE; PRAGMA locking_mode = NORMAL; SELECT 1 FROM record LIMIT 1')
    } finally {
      this.#database.close()
    }
  }

  #requireOpen(): void {
    if (this.#closed) refuse('CLIENT_QUEUE_IO', 'the queue was closed')
  }
}

/** Creates the file if missing. Never opens an existing one: closing it would drop this process's POSIX locks. */
function createFile(path: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  // Refuse a WAL without its database: SQLite would create an empty database and discard the writes in the WAL.
  if (sizeOf(path) === 0 && sizeOf(`${path}-wal`) > 0) {
    refuse('CLIENT_QUEUE_CORRUPT', `${path} is missing or empty: restore it, or remove ${path}-wal`)
  }
  try {
    closeSync(openSync(path, 'wx', 0o600))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0
}

/** Acquires an exclusive lock, held until close or process exit, and creates the schema in an empty file. */
function takeOwnership(database: DatabaseSync): void {
  database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; BEGIN EXCLUSIVE; COMMIT')
  const pragma = (name: string): number => {
    const [row] = database.prepare(`PRAGMA ${name}`).all() as Record<string, number>[]
    return row?.[name] ?? 0
  }
  const application = pragma('application_id')
  const [tables] = database.prepare('SELECT count(*) AS count FROM sqlite_schema').all() as { count: number }[]
  if (application === 0 && tables?.count === 0) {
    database.exec(`BEGIN; PRAGMA application_id = ${APPLICATION_ID}; PRAGMA user_version = ${FORMAT};
      CREATE TABLE record (key BLOB PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID; COMMIT`)
  } else if (application !== APPLICATION_ID || pragma('user_version') !== FORMAT) {
    refuse('CLIENT_QUEUE_FOREIGN', 'this SQLite file is not a supported queue file')
  }
  // On macOS, only `fullfsync` really flushes to disk. It has no effect on other systems.
  database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON')
}

/** Strings are stored as blobs, because a driver's text functions may truncate at a NUL character. */
function bytes(value: string): Uint8Array {
  return Buffer.from(value)
}

function text(value: Uint8Array): string {
  return Buffer.from(value).toString()
}

function asClientError(error: unknown, doing: string): ClientError {
  const result = typeof error === 'object' && error !== null && 'errcode' in error ? Number(error.errcode) & 0xff : 0
  return queueError(error, doing, codes[result])
}
