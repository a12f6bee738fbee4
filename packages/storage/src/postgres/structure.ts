/** Integrity checks for PostgreSQL. They run per tenant to keep each statement short. */
import type { DocumentKey } from '@joinery/sync'
import type { Pool, QueryResultRow } from 'pg'
import { lostName, type Structure } from '../common/structure.ts'
import { toText } from '../common/text.ts'

/** Selects all tenants, including those whose row in `tenants` is missing. */
const TENANTS = 'SELECT tenant FROM tenants UNION SELECT tenant FROM documents'

const HEADLESS = `SELECT tenant, document, name, id
  FROM (SELECT tenant, document FROM log WHERE tenant = $1 UNION SELECT tenant, document FROM snapshots WHERE tenant = $1) AS used
  LEFT JOIN tenants USING (tenant) LEFT JOIN documents USING (tenant, document)
  WHERE name IS NULL OR id IS NULL ORDER BY document`

const LAST_POSITION = '(SELECT max(position) FROM log WHERE tenant = $1)'
const LAST_DOCUMENT = `greatest(${['documents', 'log', 'snapshots'].map((table) => `(SELECT max(document) FROM ${table} WHERE tenant = $1)`).join(', ')})`
const IS_LOW = `tenant = $1 AND (last_position < ${LAST_POSITION} OR last_document < ${LAST_DOCUMENT})`

const RAISE = `UPDATE tenants SET last_position = greatest(last_position, ${LAST_POSITION}),
  last_document = greatest(last_document, ${LAST_DOCUMENT}) WHERE ${IS_LOW}`

const uncheckedIn = (table: string, checksum = 'checksum'): string =>
  `SELECT count(*) FROM ${table} WHERE tenant = $1 AND ${checksum} IS NULL`

interface HeadlessRow {
  readonly tenant: string
  readonly document: string
  readonly name: Uint8Array | null
  readonly id: Uint8Array | null
}

/** @param entryChecksum an SQL expression. */
export function postgresStructure(pool: Pool, entryChecksum: string): Structure {
  const unchecked = [
    uncheckedIn('documents LEFT JOIN head_checksums USING (tenant, document)'),
    uncheckedIn('log', entryChecksum),
    uncheckedIn('snapshots'),
    uncheckedIn('receipts'),
  ].join(' UNION ALL ')
  const ofAllTenants = async <Row extends QueryResultRow>(text: string): Promise<Row[]> => {
    const found: Row[][] = []
    for (const { tenant } of (await pool.query<{ tenant: string }>(TENANTS)).rows) {
      found.push((await pool.query<Row>(text, [tenant])).rows)
    }
    return found.flat()
  }
  return {
    headless: async () => (await ofAllTenants<HeadlessRow>(HEADLESS)).map(keyOf),
    hasLowCounters: async () => (await ofAllTenants(`SELECT FROM tenants WHERE ${IS_LOW}`)).length > 0,
    raiseCounters: async () => void (await ofAllTenants(RAISE)),
    async countUnchecked() {
      const values = await pool.query<{ count: string }>('SELECT count(*) FROM host_values WHERE checksum IS NULL')
      const rows = [...values.rows, ...(await ofAllTenants<{ count: string }>(unchecked))]
      return rows.reduce((sum, { count }) => sum + Number(count), 0)
    },
  }
}

function keyOf({ tenant, document, name, id }: HeadlessRow): DocumentKey {
  return { tenant: name ? toText(name) : lostName(tenant), id: id ? toText(id) : lostName(document) }
}
