import type { StoredUse } from '@joinery/sync'
import type { Pool } from 'pg'
import { MARKER } from '../common/compression.ts'
import type { QueryName, Select } from '../common/sql-reads.ts'
import { toBytes } from '../common/text.ts'
import type { Address } from './address.ts'
import { retried } from './connection-pool.ts'
import { newestRow } from './newest-row.ts'

/** The tenant whose name is the first parameter. */
const TENANT = `${newestRow('tenants.name', '$1')} AS tenants`

const HEADS = 'documents LEFT JOIN head_checksums USING (tenant, document)'

const hasLater = (table: string) => `EXISTS (SELECT FROM ${table} AS part
  WHERE part.tenant = documents.tenant AND part.document = documents.document AND part.version > documents.version)`

/** Selects values, returning checksum -1 for any that is missing or outdated (see `value-witnesses.ts`). */
const valuesWhere = (condition: string) => `SELECT name, coalesce(value, '') AS value,
    CASE WHEN value IS NULL OR (witness.name IS NOT NULL AND witness.checksum IS DISTINCT FROM kept.checksum)
      THEN -1 ELSE kept.checksum END AS checksum
  FROM (SELECT * FROM host_values WHERE ${condition}) AS kept
  FULL JOIN (SELECT * FROM host_value_witnesses WHERE ${condition}) AS witness USING (name) ORDER BY name`

/** Read queries, prepared once per connection. Each is a single statement, so it sees a consistent snapshot. */
const queriesWith = (entryChecksum: string): Readonly<Record<QueryName, string>> => ({
  head: `SELECT * FROM ${HEADS} WHERE tenant = (SELECT tenant FROM ${TENANT}) AND id = $2`,
  suspectedHead: `SELECT *, ${hasLater('log')} OR ${hasLater('snapshots')} AS is_suspect
    FROM ${HEADS} WHERE tenant = (SELECT tenant FROM ${TENANT}) AND id = $2`,
  log: `SELECT log.version, position, documents.incarnation, change, log.attributes, ${entryChecksum} AS checksum
    FROM ${TENANT} JOIN documents USING (tenant) JOIN log USING (tenant, document)
    WHERE id = $2 AND log.version > $3 AND ends IS NULL ORDER BY log.version LIMIT $4`,
  tenantLog: `SELECT log.version, position, coalesce(ends, documents.incarnation) AS incarnation, change, log.attributes, id,
    ${entryChecksum} AS checksum FROM log JOIN documents USING (tenant, document)
    WHERE log.tenant = (SELECT tenant FROM ${TENANT}) AND position > $2 ORDER BY position LIMIT $3`,
  snapshot: `SELECT snapshots.version, documents.incarnation, bytes, snapshots.attributes, checksum
    FROM ${TENANT} JOIN documents USING (tenant) JOIN snapshots USING (tenant, document) WHERE id = $2`,
  // A tombstone always has the lowest version, and is recognized by its `ends` column.
  firstEntry: `SELECT log.version, position, ends, change, log.attributes, ${entryChecksum} AS checksum
    FROM ${TENANT} JOIN documents USING (tenant) JOIN log USING (tenant, document)
    WHERE id = $2 ORDER BY log.version LIMIT $3`,
  tenants: 'SELECT name FROM tenants WHERE name >= $1 ORDER BY name LIMIT $2',
  livingDocuments: `SELECT * FROM ${HEADS} WHERE tenant = (SELECT tenant FROM ${TENANT})
    AND id >= $2 AND id < $3 AND NOT deleted ORDER BY id LIMIT $4`,
  documents: `SELECT * FROM ${HEADS} WHERE tenant = (SELECT tenant FROM ${TENANT})
    AND id >= $2 AND id < $3 ORDER BY id LIMIT $4`,
  receipt: `SELECT request_hash, answer, expires_at_ms, checksum FROM ${TENANT} JOIN receipts USING (tenant)
    WHERE scope = $2 AND key = $3`,
  receipts: `SELECT scope, key, request_hash, answer, expires_at_ms, checksum FROM receipts
    WHERE tenant = (SELECT tenant FROM ${TENANT}) AND (scope, key) >= ($2, $3) ORDER BY scope, key LIMIT $4`,
  value: valuesWhere('name = $1'),
  values: valuesWhere('name >= $1 AND name < $2'),
})

/** Returns a `Select` that runs queries on a connection pool. @param entryChecksum an SQL expression. */
export function selectFrom(pool: Pool, address: Address, entryChecksum: string): Select {
  const queries = queriesWith(entryChecksum)
  return async (name, ...values) => {
    const { rows } = await retried(pool, address, () => pool.query({ name, text: queries[name], values }))
    return rows
  }
}

/** SQL for a snapshot's uncompressed length. Reads only the header (`common/compression.ts`). */
const PLAIN_LENGTH = `CASE substring(bytes FOR 8) WHEN decode('${Buffer.from(MARKER).toString('hex')}', 'hex')
  THEN ('x' || encode(substring(bytes FROM 9 FOR 4), 'hex'))::bit(32)::bigint ELSE octet_length(bytes) END`

const USAGE = `SELECT (SELECT count(*) FROM documents WHERE tenant = named.tenant AND NOT deleted) AS documents,
    (SELECT coalesce(sum(${PLAIN_LENGTH}), 0) FROM snapshots WHERE tenant = named.tenant)
    + (SELECT coalesce(sum(octet_length(change)), 0) FROM log WHERE tenant = named.tenant AND ends IS NULL) AS bytes
  FROM tenants AS named WHERE name = $1`

export async function readUsage(pool: Pool, tenant: string): Promise<StoredUse> {
  const { rows } = await pool.query<Record<keyof StoredUse, string>>({
    name: 'usage',
    text: USAGE,
    values: [toBytes(tenant)],
  })
  const { documents = 0, bytes = 0 } = rows[0] ?? {}
  return { documents: Number(documents), bytes: Number(bytes) }
}

export async function purgeReceipts(pool: Pool, nowMs: number, limit: number): Promise<number> {
  // Round and clamp the time to fit SQL's `bigint`. The result is unaffected, as every expiry is a safe integer.
  const last = Math.max(Number.MIN_SAFE_INTEGER - 1, Math.min(Math.floor(nowMs), Number.MAX_SAFE_INTEGER))
  // Skip rows that another server is purging, to avoid waiting for them and counting them twice.
  const text = `DELETE FROM receipts WHERE (tenant, scope, key) IN (SELECT tenant, scope, key FROM receipts
    WHERE expires_at_ms <= $1 LIMIT $2 FOR UPDATE SKIP LOCKED)`
  const { rowCount } = await pool.query({ name: 'purge', text, values: [last, limit] })
  return rowCount ?? 0
}
