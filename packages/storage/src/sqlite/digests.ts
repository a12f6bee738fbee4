/**
 * Detects outdated pages, caused by a lost disk write or by an old database file with a newer write-ahead log. Rows on
 * such a page have valid checksums, but the sum of the table's checksums differs from the recorded sum.
 *
 * Triggers maintain the sums, so they stay correct when an earlier release or an operator writes. The `digests` table
 * therefore needs no new format number. Its definition must never change.
 */
import { COMPUTED, defineChecksums } from './add-checksums.ts'
import { rollBack, type SqliteDatabase } from './driver.ts'
import { scanRows } from './readable-rows.ts'

/**
 * Tables whose checksums are summed. Including `store` links the sums to the fence file. Stale logs and snapshots are
 * detected by comparing them with document heads instead.
 */
const TABLES = ['store', 'host_values', 'documents', 'receipts'] as const
type Table = (typeof TABLES)[number]

/** Tables that are always checked, regardless of database size. */
const SMALL_TABLES: readonly Table[] = ['store', 'host_values']

/** Returns SQL for a row's contribution to the sum. The mask keeps a corrupt value from causing an overflow. */
function summand(table: Table, row: string, checksum = `${row}.checksum`): string {
  if (table === 'store') return `${row}.transactions`
  return `(coalesce(${checksum}, ${table === 'documents' ? `${row}.version` : 1}) & 0xffffffff)`
}

const sumOf = (table: Table, checksum?: string): string =>
  `(SELECT coalesce(sum(${summand(table, table, checksum)}), 0) FROM ${table} NOT INDEXED)`

function triggersOf(table: Table): string {
  const [added, removed] = [summand(table, 'NEW'), summand(table, 'OLD')]
  const replaced = table === 'host_values' ? ' - replaced' : ''
  const changes = { INSERT: `+ ${added}${replaced}`, UPDATE: `+ ${added} - ${removed}`, DELETE: `- ${removed}` }
  const trigger = ([event, change]: [string, string]) =>
    `CREATE TRIGGER ${table}_${event.toLowerCase()} AFTER ${event} ON ${table} BEGIN
      UPDATE digests SET ${table} = ${table} ${change}, replaced = 0 WHERE one = 1; END;`
  return Object.entries(changes).map(trigger).join('\n')
}

/** Creates the digest table and triggers. `INSERT OR REPLACE` fires no delete trigger, hence the `replaced` column. */
const CREATE = `CREATE TABLE digests (one INTEGER PRIMARY KEY, replaced INTEGER, ${TABLES.map((table) => `${table} INTEGER`).join(', ')}) STRICT;
  INSERT INTO digests VALUES (1, 0, ${TABLES.map((table) => sumOf(table)).join(', ')});
  ${TABLES.map(triggersOf).join('\n')}
  CREATE TRIGGER host_values_replace BEFORE INSERT ON host_values BEGIN
    UPDATE digests SET replaced = coalesce(
      (SELECT ${summand('host_values', 'host_values')} FROM host_values WHERE name = NEW.name), 0) WHERE one = 1; END;`

/** Evaluates a SQL condition. Returns false if it hits damaged pages, which ordinary reads will report. */
function holds(database: SqliteDatabase, condition: string): boolean {
  let isTrue = false
  const onRow = (): void => {
    isTrue = true
  }
  scanRows(database, { columns: ['1'], from: `(SELECT 1) WHERE ${condition}`, onRow })
  return isTrue
}

const hasDigests = (database: SqliteDatabase): boolean =>
  holds(database, "EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'digests')")

const differs = (database: SqliteDatabase, table: Table): boolean =>
  holds(database, `(SELECT ${table} FROM digests) IS NOT ${sumOf(table)}`)

export interface Comparison {
  /** Whether some rows are outdated relative to the rest of the database. */
  readonly isMixed: boolean
  /** Records the current sums, so that the same mismatch is not reported on the next open. */
  readonly accept: () => void
}

export function compareDigests(database: SqliteDatabase, comparesAll: boolean): Comparison {
  if (!hasDigests(database)) return { isMixed: false, accept: () => createDigests(database) }
  const differing = (comparesAll ? TABLES : SMALL_TABLES).filter((table) => differs(database, table))
  const isMixed = differing.some((table) => !hasOnlyDamagedChecksums(database, table))
  // Drop cached pages so that `verify` reads the file itself and detects any later damage.
  database.exec('PRAGMA shrink_memory')
  const sums = differing.map((table) => `${table} = ${sumOf(table)}`).join(', ')
  return {
    isMixed,
    accept: () => void (differing.length > 0 && database.exec(`UPDATE digests SET ${sums}`)),
  }
}

/** Returns whether a sum differs only because stored checksums are corrupt. Reads report that damage per record. */
function hasOnlyDamagedChecksums(database: SqliteDatabase, table: Table): boolean {
  if (table === 'store') return false
  defineChecksums(database)
  const computed = sumOf(table, `iif(checksum IS NULL, NULL, ${COMPUTED[table]})`)
  return holds(database, `(SELECT ${table} FROM digests) = ${computed}`)
}

function createDigests(database: SqliteDatabase): void {
  try {
    database.exec(`BEGIN; ${CREATE} COMMIT`)
  } catch (error) {
    // Warn instead of throwing: a store with a full disk or a damaged page must open so that it can be backed up.
    rollBack(database)
    process.emitWarning(`The SQLite store cannot detect stale pages until it is reopened (${String(error)})`)
  }
}
