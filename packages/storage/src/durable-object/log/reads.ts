/** Reads the log as single entries, without loading large values. */
import { firstRow, numberOf, type ObjectSql } from '../platform.ts'
import { BLOCK_POSITIONS, blockOf, type Entry, type Row, unpack } from './packing.ts'

/** The rows that one query fetches, since it is unknown how many hold the wanted entries. */
const PAGE_ROWS = 16

const COLUMNS = 'document, log.version, log.tenant, position, ends, young, log.checksum, log.attributes, change'
const TENANT = '(SELECT tenant FROM joinery_tenants WHERE name = ?)'
/** The expression of the index `log_arrival`. */
const POSITION = 'coalesce(position, entry)'

const PAGE = `SELECT ${COLUMNS} FROM joinery_log AS log WHERE document = ?1 AND ends IS NULL
  AND version >= coalesce((SELECT max(version) FROM joinery_log WHERE document = ?1 AND version <= ?2), 0)
  ORDER BY version LIMIT ${PAGE_ROWS}`
const BLOCK = `SELECT ${COLUMNS}, id, coalesce(ends, incarnation) AS incarnation
  FROM joinery_log AS log CROSS JOIN joinery_documents USING (document)
  WHERE log.tenant = ${TENANT} AND ${POSITION} >= ? AND ${POSITION} < ?`
const FIRST_POSITION = `SELECT position FROM joinery_log WHERE tenant = ${TENANT} AND ${POSITION} >= ?
  ORDER BY ${POSITION} LIMIT 1`
const LAST_ROWS = `SELECT name, (SELECT position FROM joinery_log WHERE tenant = joinery_tenants.tenant
  ORDER BY ${POSITION} DESC LIMIT 1) AS position FROM joinery_tenants`

interface Block {
  readonly tenant: Uint8Array
  readonly first: number
  readonly entries: readonly Entry[]
}

export class LogReads {
  readonly #sql: ObjectSql
  /** The block that was read last. The server pages through a tenant's log one entry at a time. */
  #block: Block | undefined

  constructor(sql: ObjectSql) {
    this.#sql = sql
  }

  /** Must be called when the log has changed. */
  invalidate(): void {
    this.#block = undefined
  }

  /** Yields a document's changes after a version. */
  *ofDocument(tenant: Uint8Array, id: Uint8Array, after: number): Generator<Entry> {
    const query = `SELECT document FROM joinery_documents WHERE tenant = ${TENANT} AND id = ?`
    const found = firstRow<Pick<Row, 'document'>>(this.#sql, query, tenant, id)
    for (let last = after; found !== undefined;) {
      const rows = this.#rows(PAGE, found.document, last + 1)
      for (const row of rows) {
        for (const entry of unpack(this.#sql, row)) {
          if (entry.version <= last) continue
          last = entry.version
          yield entry
        }
      }
      if (rows.length < PAGE_ROWS) return
    }
  }

  /** Yields a tenant's entries after a position, with the `id` and `incarnation` of their documents. */
  *ofTenant(tenant: Uint8Array, after: number): Generator<Entry> {
    for (let from: number | undefined = after + 1; from !== undefined;) {
      yield* this.#blockAt(tenant, from).filter(({ position }) => position > after)
      from = firstRow<Row>(this.#sql, FIRST_POSITION, tenant, blockOf(from) + BLOCK_POSITIONS)?.position
    }
  }

  at(tenant: Uint8Array, position: number): Entry | undefined {
    return this.#blockAt(tenant, position).find((entry) => entry.position === position)
  }

  /** Returns the highest position ever used. The store's row records it only when entries are deleted. */
  lastPosition(): number {
    let last = numberOf(this.#sql, 'SELECT last_position FROM joinery_store')
    for (const { name, position } of [...this.#sql.exec(LAST_ROWS)]) {
      if (typeof position !== 'number') continue
      const newest = this.#blockAt(new Uint8Array(name as ArrayBuffer), position).at(-1)
      last = Math.max(last, position, newest?.position ?? 0)
    }
    return last
  }

  #blockAt(tenant: Uint8Array, position: number): readonly Entry[] {
    const first = blockOf(position)
    if (this.#block?.first !== first || Buffer.compare(this.#block.tenant, tenant) !== 0) {
      const entries = this.#rows(BLOCK, tenant, first, first + BLOCK_POSITIONS).flatMap((row) => unpack(this.#sql, row))
      this.#block = { tenant, first, entries: entries.sort((a, b) => a.position - b.position) }
    }
    return this.#block.entries
  }

  #rows(query: string, ...bindings: unknown[]): Row[] {
    return [...this.#sql.exec(query, ...bindings)] as unknown as Row[]
  }
}
