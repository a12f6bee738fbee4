/** Adds checksums to existing rows during a format upgrade, using SQL functions that SQLite calls for each row. */
import { entryChecksum, headChecksum, receiptChecksum, snapshotChecksum, valueChecksum } from '../common/checksums.ts'
import { toText } from '../common/text.ts'
import type { SqliteDatabase } from './driver.ts'

const TENANT = (table: string) => `(SELECT name FROM tenants WHERE tenants.tenant = ${table}.tenant)`

/** SQL expressions that compute a row's checksum from its other columns. They require `defineChecksums`. */
export const COMPUTED: Readonly<Record<'documents' | 'receipts' | 'host_values', string>> = {
  documents: `joinery_head(${TENANT('documents')}, id, incarnation, attributes, version, deleted, snapshot_version,
    compacted_version)`,
  receipts: `joinery_receipt(${TENANT('receipts')}, scope, key, request_hash, answer, expires_at_ms)`,
  host_values: 'joinery_value(name, value)',
}

const STATEMENTS = `
  UPDATE documents SET checksum = ${COMPUTED.documents};
  UPDATE log SET checksum = (SELECT joinery_entry(${TENANT('documents')}, id, coalesce(ends, incarnation),
    log.attributes, log.version, coalesce(position, entry), change) FROM documents WHERE document = log.document);
  UPDATE snapshots SET checksum = (SELECT joinery_snapshot(${TENANT('documents')}, id, incarnation, snapshots.attributes,
    snapshots.version, bytes) FROM documents WHERE document = snapshots.document);
  UPDATE receipts SET checksum = ${COMPUTED.receipts};
  UPDATE host_values SET checksum = ${COMPUTED.host_values};`

/** A driver may return an empty BLOB as NULL. */
const bytesOf = (value: unknown): Uint8Array => (value as Uint8Array | null) ?? new Uint8Array(0)
const text = (value: unknown): string => toText(bytesOf(value))

/** Registers the SQL checksum functions and returns the statements that add checksums to all rows. */
export function checksumStatements(database: SqliteDatabase): string {
  defineChecksums(database)
  return STATEMENTS
}

export function defineChecksums(database: SqliteDatabase): void {
  const define = (name: string, arity: number, checksum: (columns: readonly unknown[]) => number) => {
    // Drivers read the arity from `length`. The cast is needed because the driver type allows only null results.
    const call = Object.defineProperty((...columns: unknown[]) => checksum(columns), 'length', { value: arity })
    database.function(name, call as unknown as () => null)
  }
  const described = ([tenant, id, incarnation, attributes, version]: readonly unknown[]) => ({
    key: { tenant: text(tenant), id: text(id) },
    incarnation: text(incarnation),
    attributes: text(attributes),
    version: Number(version),
  })
  define('joinery_head', 8, (columns) => {
    const [deleted, snapshotVersion = 0, compactedVersion = 0] = columns.slice(5).map(Number)
    return headChecksum({ ...described(columns), deleted: deleted === 1, snapshotVersion, compactedVersion })
  })
  define('joinery_entry', 7, (columns) =>
    entryChecksum({ ...described(columns), position: Number(columns[5]), change: bytesOf(columns[6]) }),
  )
  define('joinery_snapshot', 6, (columns) => {
    const { key, ...snapshot } = described(columns)
    return snapshotChecksum(key, { ...snapshot, bytes: bytesOf(columns[5]) })
  })
  define('joinery_receipt', 6, ([tenant, scope, key, requestHash, answer, expires]) => {
    const names = { tenant: text(tenant), scope: text(scope), key: text(key) }
    const expiry = expires !== null && { expiresAtMs: Number(expires) }
    return receiptChecksum({ ...names, requestHash: text(requestHash), answer: text(answer), ...expiry })
  })
  define('joinery_value', 2, ([name, value]) => valueChecksum(text(name), text(value)))
}
