/**
 * The SQL statements of a write transaction. Rows are sent as one array per column, so each statement handles any
 * number of rows and is prepared only once per connection.
 */
import type { QueryConfig } from 'pg'
import { headChecksum, movableChecksum, receiptChecksum, snapshotChecksum, valueChecksum } from '../common/checksums.ts'
import { toBytes } from '../common/text.ts'
import { newestRow } from './newest-row.ts'
import type { PostgresTransaction } from './transaction.ts'

function statement(name: string, text: string, values: unknown[]): QueryConfig {
  return { name, text, values }
}

/** Wraps bytes in a `Buffer` without copying, as `pg` expects for `bytea`. */
function view({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength)
}

/** Transposes rows into one array per column. `width` gives the column count, as there may be no rows. */
function columns<T>(items: readonly T[], width: number, rowOf: (item: T) => readonly unknown[]): unknown[][] {
  const rows = items.map(rowOf)
  return Array.from({ length: width }, (_, column) => rows.map((row) => row[column]))
}

const selectTenants = (lock: '' | 'FOR UPDATE'): string => `SELECT tenant, name, last_position
  FROM unnest($1::bytea[]) AS wanted(given), LATERAL ${newestRow('tenants.name', 'given', lock)} AS tenants`

const [READ_TENANTS, LOCK_TENANTS] = [selectTenants(''), selectTenants('FOR UPDATE')]

export function readTenants(names: Iterable<string>): QueryConfig {
  return statement('read_tenants', READ_TENANTS, [[...names].map(toBytes)])
}

/** Locks tenants in the order in which all servers do, and returns their rows. */
export function lockTenants(names: Iterable<string>): QueryConfig {
  return statement('lock_tenants', LOCK_TENANTS, [[...names].map(toBytes).sort(Buffer.compare)])
}

/** Fails the transaction if another one has written to any of its documents. Must follow `lockTenants`. */
export function requireUnchanged({ changed }: PostgresTransaction): QueryConfig {
  return statement(
    'require_unchanged',
    `SELECT refuse_outdated_commit() FROM unnest($1::bigint[], $2::bytea[], $3::text[]) AS read(tenant, id, row_version)
      LEFT JOIN documents USING (tenant, id) WHERE documents.xmin::text IS DISTINCT FROM row_version`,
    columns(changed, 3, ({ tenant, head, rowVersion }) => [tenant.number, toBytes(head.key.id), rowVersion]),
  )
}

export interface StoreOptions {
  readonly payloads: readonly string[]
  readonly channel: string
}

/** Returns the statements that store and announce all changes. Deletes run first, so that new tombstones survive. */
export function changes(state: PostgresTransaction, options: StoreOptions): QueryConfig[] {
  const rare = [...dropStatements(state), snapshotStatement(state), ...receiptAndValueStatements(state)]
  const needed = rare.filter(({ values }) => (values as unknown[][])[0]!.length > 0)
  return state.changed.length === 0 ? needed : [...needed, storeStatement(state, options)]
}

/** A document's number. Requires the row of its tenant, from which a new document takes it. */
const DOCUMENT = 'CASE WHEN document < 0 THEN last_document - document ELSE document END'

function dropStatements({ changed }: PostgresTransaction): QueryConfig[] {
  const dropping = changed.filter(({ dropsLog }) => dropsLog)
  const cutting = changed.filter(({ cutsUpTo, dropsLog }) => cutsUpTo > 0 && !dropsLog)
  const forgetting = changed.filter(({ snapshot }) => snapshot === null)
  return [
    statement(
      'drop_log',
      `DELETE FROM log USING unnest($1::bigint[], $2::bigint[]) AS gone(tenant, document)
        WHERE log.tenant = gone.tenant AND log.document = gone.document`,
      columns(dropping, 2, ({ tenant, number }) => [tenant.number, number]),
    ),
    statement(
      'cut_log',
      `DELETE FROM log USING unnest($1::bigint[], $2::bigint[], $3::bigint[]) AS gone(tenant, document, version)
        WHERE log.tenant = gone.tenant AND log.document = gone.document AND log.version <= gone.version AND ends IS NULL`,
      columns(cutting, 3, ({ tenant, number, cutsUpTo }) => [tenant.number, number, cutsUpTo]),
    ),
    statement(
      'drop_snapshot',
      `DELETE FROM snapshots USING unnest($1::bigint[], $2::bigint[]) AS gone(tenant, document)
        WHERE snapshots.tenant = gone.tenant AND snapshots.document = gone.document`,
      columns(forgetting, 2, ({ tenant, number }) => [tenant.number, number]),
    ),
  ]
}

/**
 * Builds one statement that stores heads, entries and tenant counters, and queues notifications for delivery on commit.
 * Separate statements would account for half the time of a small commit.
 */
function storeStatement(state: PostgresTransaction, { payloads, channel }: StoreOptions): QueryConfig {
  return statement(
    'store',
    `WITH locked AS (
        SELECT * FROM unnest($19::bigint[], $20::bigint[], $21::bigint[]) AS added(number, positions, documents),
          LATERAL ${newestRow('tenants.tenant', 'number')} AS tenants
      ), heads AS (
        INSERT INTO documents SELECT tenant, ${DOCUMENT}, id, version, incarnation, deleted, attributes, snapshot, compacted
        FROM unnest($1::bigint[], $2::bigint[], $3::bytea[], $4::bigint[], $5::bytea[], $6::boolean[], $7::bytea[],
          $8::bigint[], $9::bigint[]) AS head(tenant, document, id, version, incarnation, deleted, attributes, snapshot, compacted)
        JOIN locked USING (tenant)
        ON CONFLICT (tenant, document) DO UPDATE SET version = excluded.version, incarnation = excluded.incarnation,
          deleted = excluded.deleted, attributes = excluded.attributes,
          snapshot_version = excluded.snapshot_version, compacted_version = excluded.compacted_version
      ), checksums AS (
        INSERT INTO head_checksums SELECT tenant, ${DOCUMENT}, checksum
        FROM unnest($1::bigint[], $2::bigint[], $10::bigint[]) AS head(tenant, document, checksum) JOIN locked USING (tenant)
        ON CONFLICT (tenant, document) DO UPDATE SET checksum = excluded.checksum
      ), entries AS (
        INSERT INTO log (tenant, document, version, position, ends, change, attributes, movable_checksum)
        SELECT tenant, ${DOCUMENT}, version, last_position + position, ends, change, attributes, checksum + last_position
        FROM unnest($11::bigint[], $12::bigint[], $13::bigint[], $14::bigint[], $15::bytea[], $16::bytea[], $17::bytea[],
          $18::bigint[]) AS entry(tenant, document, version, position, ends, change, attributes, checksum)
        JOIN locked USING (tenant)
      ), counters AS (
        UPDATE tenants SET last_position = locked.last_position + positions, last_document = locked.last_document + documents
        FROM locked WHERE tenants.ctid = row_id
      )
      SELECT pg_notify($22, payload) FROM unnest($23::text[]) AS payload`,
    [
      ...columns(state.changed, 10, ({ tenant, number, head }) => {
        const { key, version, incarnation, deleted, attributes, snapshotVersion, compactedVersion } = head
        const texts = { id: toBytes(key.id), incarnation: toBytes(incarnation), attributes: toBytes(attributes) }
        const row = [tenant.number, number, texts.id, version, texts.incarnation, deleted, texts.attributes]
        return [...row, snapshotVersion, compactedVersion, headChecksum(head)]
      }),
      ...columns(entriesOf(state), 8, ({ tenant, number, entry, isTombstone }) => {
        const { version, position, incarnation, change, attributes } = entry
        const ends = isTombstone ? toBytes(incarnation) : null
        const checksum = movableChecksum(entry) - tenant.basePosition
        const place = [tenant.number, number, version, position - tenant.basePosition]
        return [...place, ends, view(change), toBytes(attributes), checksum]
      }),
      ...columns(state.tenants, 3, (each) => [each.number, each.lastPosition - each.basePosition, each.newDocuments]),
      channel,
      payloads,
    ],
  )
}

function entriesOf({ changed }: PostgresTransaction) {
  return changed.flatMap(({ tenant, number, entries }) => entries.map((one) => ({ tenant, number, ...one })))
}

function snapshotStatement({ changed }: PostgresTransaction): QueryConfig {
  const all = changed.flatMap(({ snapshot, ...document }) => (snapshot ? [{ ...document, snapshot }] : []))
  return statement(
    'put_snapshots',
    `INSERT INTO snapshots SELECT tenant, ${DOCUMENT}, version, bytes, attributes, checksum
      FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::bytea[], $5::bytea[], $6::bigint[])
        AS snapshot(number, document, version, bytes, attributes, checksum),
        LATERAL ${newestRow('tenants.tenant', 'number')} AS tenants
      ON CONFLICT (tenant, document) DO UPDATE
      SET version = excluded.version, bytes = excluded.bytes, attributes = excluded.attributes, checksum = excluded.checksum`,
    columns(all, 6, ({ tenant, number, head, snapshot }) => {
      const { version, bytes, attributes } = snapshot
      return [tenant.number, number, version, view(bytes), toBytes(attributes), snapshotChecksum(head.key, snapshot)]
    }),
  )
}

function receiptAndValueStatements(state: PostgresTransaction): QueryConfig[] {
  // Sort so that all transactions lock rows in the same order, which prevents deadlocks.
  const values = [...state.values].sort(([a], [b]) => (a < b ? -1 : 1))
  const put = values.flatMap(([name, value]) => (value === undefined ? [] : [{ name, value }]))
  const dropped = values.filter(([, value]) => value === undefined).map(([name]) => toBytes(name))
  return [
    statement(
      'put_receipts',
      `INSERT INTO receipts SELECT * FROM unnest($1::bigint[], $2::bytea[], $3::bytea[], $4::bytea[], $5::bytea[],
          $6::bigint[], $7::bigint[])
        ON CONFLICT (tenant, scope, key) DO UPDATE SET request_hash = excluded.request_hash, answer = excluded.answer,
          expires_at_ms = excluded.expires_at_ms, checksum = excluded.checksum`,
      columns(state.receipts, 7, (receipt) => {
        const { tenant, scope, key, requestHash, answer, expiresAtMs = null } = receipt
        const texts = [scope, key, requestHash, answer].map(toBytes)
        return [state.tenant(tenant).number, ...texts, expiresAtMs, receiptChecksum(receipt)]
      }),
    ),
    statement(
      'put_values',
      `INSERT INTO host_values SELECT * FROM unnest($1::bytea[], $2::bytea[], $3::bigint[])
        ON CONFLICT (name) DO UPDATE SET value = excluded.value, checksum = excluded.checksum`,
      columns(put, 3, ({ name, value }) => [toBytes(name), toBytes(value), valueChecksum(name, value)]),
    ),
    statement('drop_values', 'DELETE FROM host_values WHERE name = ANY($1::bytea[])', [dropped]),
    // Delete the checksum copies explicitly, because the trigger does not fire if the value's row was lost.
    statement('drop_witnesses', 'DELETE FROM host_value_witnesses WHERE name = ANY($1::bytea[])', [dropped]),
  ]
}
