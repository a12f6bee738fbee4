/**
 * The subset of the `node:sqlite` API that this package uses. The option `driver` can supply another implementation.
 *
 * Strings are always bound and read as bytes, because some drivers truncate text at a NUL character.
 */
import { DatabaseSync } from 'node:sqlite'

export type SqlValue = number | Uint8Array | null

export interface SqliteStatement {
  run(...parameters: SqlValue[]): { readonly changes: number | bigint; readonly lastInsertRowid: number | bigint }
  get(...parameters: SqlValue[]): unknown
  all(...parameters: SqlValue[]): unknown[]
}

/** The part of `DatabaseSync` from `node:sqlite` that the store uses. */
export interface SqliteDatabase {
  /** Runs one or more statements, and discards their results. */
  exec(sql: string): void
  /** Compiles a statement for repeated use. */
  prepare(sql: string): SqliteStatement
  /** Registers a function that SQL statements can call. */
  function(name: string, call: (...values: unknown[]) => null): void
  /** Closes the connection to the database. */
  close(): void
}

/** Adapts a SQLite library whose interface matches that of `node:sqlite`. */
export interface SqliteDriver {
  /** Opens an existing database file. */
  open(path: string): SqliteDatabase
}

export const nodeDriver: SqliteDriver = { open: (path) => new DatabaseSync(path) }

/**
 * Returns the first column of the first row without creating a prepared statement.
 *
 * With some drivers, a prepared statement keeps a closed database and its file lock alive until it is garbage
 * collected. Queries on a file not yet known to be a store must avoid that, so they use `exec`, which finalizes its
 * statements, and capture the result with a SQL function.
 */
export type Peek = (column: string, from: string) => unknown

export function peekInto(database: SqliteDatabase): Peek {
  const seen: unknown[] = []
  database.function('joinery_peek', (value) => {
    seen.push(value)
    return null
  })
  return (column, from) => {
    seen.length = 0
    database.exec(`SELECT joinery_peek(${column}) FROM ${from}`)
    return seen[0]
  }
}

export function rollBack(database: SqliteDatabase): void {
  try {
    database.exec('ROLLBACK')
  } catch {
    // Ignore the error: SQLite has already rolled back automatically, as it does on a full disk.
  }
}
