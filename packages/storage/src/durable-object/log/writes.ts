/** Writes the log. Updating a row is billed as one row, inserting it as two, and deleting it as one. */
import { loaded, split } from '../parts.ts'
import { firstRow, type ObjectSql } from '../platform.ts'
import { type Entry, inRows, pack, type Row, unpack } from './packing.ts'

const COLUMNS = 'document, version, tenant, position, ends, young, checksum, attributes, change'
const LAST_ROW = `SELECT ${COLUMNS} FROM joinery_log WHERE document = ? AND version <= ? ORDER BY version DESC LIMIT 1`

/** Stores new entries of one document. They join its newest row while that has room. */
export function appendEntries(sql: ObjectSql, entries: readonly Entry<Uint8Array>[]): void {
  const { document, version } = entries[0]!
  const last = firstRow<Row>(sql, LAST_ROW, document, version)
  const stored = last === undefined ? [] : unpack(sql, last)
  const rows = inRows([...stored, ...entries])
  const extended = last === undefined ? [] : rows.shift()!
  if (extended.length > stored.length) {
    const { young, checksum, attributes, change } = packed(sql, extended)
    const query = `UPDATE joinery_log SET young = ?, checksum = ?, attributes = ?, change = ?
      WHERE document = ? AND version = ?`
    sql.exec(query, young, checksum, attributes, change, document, last!.version)
  }
  // A stored row falls into several groups only if it is damaged.
  for (const row of rows)
    insert(
      sql,
      row.filter((entry) => entry.version >= version),
    )
}

/** Deletes a document's entries up to and including a version. The tombstone stays. */
export function cutEntries(sql: ObjectSql, document: number, upTo: number): void {
  const last = firstRow<Row>(sql, LAST_ROW, document, upTo)
  const kept = last === undefined ? [] : unpack(sql, last).filter(({ version }) => version > upTo)
  sql.exec('DELETE FROM joinery_log WHERE document = ? AND version <= ? AND ends IS NULL', document, upTo)
  for (const row of inRows(kept)) insert(sql, row)
}

function insert(sql: ObjectSql, entries: readonly Entry[]): void {
  if (entries.length === 0) return
  const { document, version, tenant, position, ends, young, checksum, attributes, change } = packed(sql, entries)
  const values = [document, version, tenant, position, ends, young, checksum, attributes, change]
  sql.exec(`INSERT INTO joinery_log (${COLUMNS}) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`, ...values)
}

function packed(sql: ObjectSql, entries: readonly Entry[]): Row<Uint8Array> {
  const row = pack(entries.map((entry) => loaded(sql, entry) as Entry<Uint8Array>))
  return { ...row, change: split(sql, row.change), attributes: split(sql, row.attributes) }
}
