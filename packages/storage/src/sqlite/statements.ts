import type { QueryName } from '../common/sql-reads.ts'
import type { SqliteDatabase, SqliteStatement } from './driver.ts'

const ofDocument = 'tenant = (SELECT tenant FROM tenants WHERE name = ?) AND id = ?'
const ofTenant = 'tenant = (SELECT tenant FROM tenants WHERE name = ?)'

/** SQL for a log entry's position. Rows written in format 1 store it in the `entry` column (see `schema.ts`). */
const position = 'coalesce(position, entry)'

/** `CROSS JOIN` fixes the join order, so that SQLite looks up the single document row first. */
const logOfDocument = `SELECT ${position} AS position, log.version, change, log.attributes, log.checksum
  FROM documents CROSS JOIN log USING (document)`
const logOfTenant = `SELECT ${position} AS position, log.version, coalesce(ends, incarnation) AS incarnation, change,
  log.attributes, log.checksum, id FROM log JOIN documents USING (document)`
const firstEntry = `SELECT ${position} AS position, log.version, ends, change, log.attributes, log.checksum
  FROM documents CROSS JOIN log USING (document)`

const isLater = (table: string) => `${table}.document = documents.document AND ${table}.version > documents.version`

/** Queries for log entries that are not indexed yet (`deferred-index.ts`). */
type UnindexedQuery = 'unindexedLog' | 'unindexedTenantLog' | 'unindexedFirstEntry'

type UsageQuery = 'sizes' | 'unindexedSize'

/** The reads that SQLite shares with PostgreSQL; `sql-reads.ts` has their parameters. */
const queries: Readonly<Record<QueryName | UnindexedQuery | UsageQuery, string>> = {
  head: `SELECT * FROM documents WHERE ${ofDocument}`,
  suspectedHead: `SELECT *, EXISTS (SELECT 1 FROM log WHERE ${isLater('log')} AND young IS NULL)
    OR EXISTS (SELECT 1 FROM log WHERE entry > (SELECT indexed_to FROM store) AND ${isLater('log')})
    OR EXISTS (SELECT 1 FROM snapshots WHERE ${isLater('snapshots')}) AS is_suspect FROM documents WHERE ${ofDocument}`,
  log: `${logOfDocument} WHERE documents.${ofDocument} AND log.version > ? AND ends IS NULL AND young IS NULL
    ORDER BY log.version LIMIT ?`,
  tenantLog: `${logOfTenant} WHERE log.${ofTenant} AND ${position} > ? AND young IS NULL ORDER BY ${position} LIMIT ?`,
  snapshot: `SELECT snapshots.version, incarnation, bytes, snapshots.attributes, snapshots.checksum
    FROM documents JOIN snapshots USING (document) WHERE ${ofDocument}`,
  firstEntry: `${firstEntry} WHERE documents.${ofDocument} AND young IS NULL ORDER BY log.version LIMIT ?`,
  documents: `SELECT * FROM documents WHERE ${ofTenant} AND id >= ? AND id < ? ORDER BY id LIMIT ?`,
  livingDocuments: `SELECT * FROM documents WHERE ${ofTenant} AND deleted = 0 AND id >= ? AND id < ? ORDER BY id LIMIT ?`,
  tenants: 'SELECT name FROM tenants WHERE name >= ? ORDER BY name LIMIT ?',
  receipt: `SELECT request_hash, answer, expires_at_ms, checksum FROM receipts
    WHERE ${ofTenant} AND scope = ? AND key = ?`,
  receipts: `SELECT scope, key, request_hash, answer, expires_at_ms, checksum FROM receipts
    WHERE ${ofTenant} AND (scope, key) >= (?, ?) ORDER BY scope, key LIMIT ?`,
  value: 'SELECT value, checksum FROM host_values WHERE name = ?',
  values: 'SELECT name, value, checksum FROM host_values WHERE name >= ? AND name < ? ORDER BY name',

  sizes: `SELECT id, coalesce((SELECT plain_length FROM snapshots INDEXED BY snapshots_plain
        WHERE snapshots.document = documents.document AND plain_length IS NOT NULL),
      (SELECT length(bytes) FROM snapshots WHERE snapshots.document = documents.document), 0)
    + coalesce((SELECT sum(length(change)) FROM log
      WHERE log.document = documents.document AND ends IS NULL AND young IS NULL AND entry <= ?), 0) AS bytes
    FROM documents WHERE ${ofTenant} AND deleted = 0 AND id >= ? ORDER BY id LIMIT ?`,
  unindexedSize: `SELECT coalesce(sum(length(change)), 0) AS bytes FROM log WHERE entry > ? AND ${ofTenant} AND ends IS NULL`,

  unindexedLog: `${logOfDocument} WHERE entry > ? AND documents.${ofDocument} AND log.version > ? AND ends IS NULL
    ORDER BY entry LIMIT ?`,
  unindexedTenantLog: `${logOfTenant} WHERE entry > ? AND log.${ofTenant} AND position > ? ORDER BY entry LIMIT ?`,
  unindexedFirstEntry: `${firstEntry} WHERE entry > ? AND documents.${ofDocument} ORDER BY entry LIMIT ?`,
}

/** `OR FAIL` avoids a statement journal for updates with triggers. Any failure rolls back the transaction anyway. */
const others = {
  begin: 'BEGIN IMMEDIATE',
  commit: 'COMMIT',
  rollback: 'ROLLBACK',
  transactions: 'SELECT transactions FROM store WHERE one = 1',
  saveCounters: 'UPDATE OR FAIL store SET transactions = ?, last_position = ?, indexed_to = ?',

  addTenant: 'INSERT OR IGNORE INTO tenants (name) VALUES (?)',
  tenant: 'SELECT tenant FROM tenants WHERE name = ?',

  // Use a separate SELECT and UPDATE, because `RETURNING` makes SQLite open a temporary table each time.
  appendable: `SELECT document, tenant FROM documents
    WHERE tenant = (SELECT tenant FROM tenants WHERE name = ?) AND id = ?
    AND version = ? AND deleted = 0 AND incarnation = ?`,
  appendDocument: 'UPDATE OR FAIL documents SET version = ?, checksum = checksum + ? WHERE document = ?',
  addDocument: `INSERT INTO documents
    (version, deleted, snapshot_version, compacted_version, incarnation, attributes, checksum, document, tenant, id)
    VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  setDocument: `UPDATE documents SET version = ?, deleted = ?, snapshot_version = ?, compacted_version = ?, incarnation = ?,
    attributes = ?, checksum = ? WHERE document = ?`,
  dropDocument: 'DELETE FROM documents WHERE document = ?',

  addEntry: `INSERT INTO log (position, document, version, tenant, ends, change, attributes, checksum, young)
    VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  indexLog: 'UPDATE log SET young = NULL WHERE entry > ?',
  dropLog: 'DELETE FROM log WHERE document = ? AND young IS NULL',
  dropUnindexedLog: 'DELETE FROM log WHERE entry > ? AND document = ?',
  cutLog: 'DELETE FROM log WHERE document = ? AND version <= ? AND ends IS NULL AND young IS NULL',
  cutUnindexedLog: 'DELETE FROM log WHERE entry > ? AND document = ? AND version <= ? AND ends IS NULL',
  positionTaken: `SELECT document FROM log
    WHERE tenant = (SELECT tenant FROM tenants WHERE name = ?) AND coalesce(position, entry) = ? AND young IS NULL`,

  putSnapshot:
    'INSERT OR REPLACE INTO snapshots (document, version, bytes, attributes, checksum, plain_length) VALUES (?, ?, ?, ?, ?, ?)',
  dropSnapshot: 'DELETE FROM snapshots WHERE document = ?',

  putReceipt: `INSERT INTO receipts (tenant, scope, key, request_hash, answer, expires_at_ms, checksum)
    VALUES (?, ?, ?, ?, ?, ?, ?)
    ON CONFLICT (tenant, scope, key) DO UPDATE
    SET request_hash = excluded.request_hash, answer = excluded.answer, expires_at_ms = excluded.expires_at_ms,
      checksum = excluded.checksum`,
  purgeReceipts: `DELETE FROM receipts WHERE receipt IN
    (SELECT receipt FROM receipts WHERE expires_at_ms IS NOT NULL AND expires_at_ms <= ? LIMIT ?)`,

  putValue: 'INSERT OR REPLACE INTO host_values (name, value, checksum) VALUES (?, ?, ?)',
  dropValue: 'DELETE FROM host_values WHERE name = ?',
} as const

/** All statements used by an open store, each prepared once. A test checks that no query plan scans or sorts. */
export const statementSql: Readonly<Record<keyof typeof queries | keyof typeof others, string>> = {
  ...queries,
  ...others,
}

export type Statements = Readonly<Record<keyof typeof statementSql, SqliteStatement>>

export function prepareStatements(database: SqliteDatabase): Statements {
  const prepared = Object.entries(statementSql).map(([name, sql]) => [name, database.prepare(sql)])
  return Object.fromEntries(prepared) as Statements
}
