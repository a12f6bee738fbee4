/** Runs the statements of the SQLite store on the schema of `schema.ts`. */
import { StoreError } from '@joinery/sync'
import type { SqliteStatement, SqlValue } from '../sqlite/driver.ts'
import { type Statements, statementSql } from '../sqlite/statements.ts'
import { joined, joinedLength, joinedLengthSql, split } from './parts.ts'
import { numberOf, type ObjectSql } from './platform.ts'
import { LAST_POSITION, prefixed } from './schema.ts'

interface Adaptation {
  readonly rewrite?: (query: string) => string
  /** The indexes of the parameters that may be split. Their columns need `partTriggers`. */
  readonly large?: readonly number[]
}

const fromHeads = { rewrite: (query: string) => query.replace('FROM documents', 'FROM joinery_heads') }

/** Deleting the newest entry must not free its position. Parameters are bound to the last statement. */
const keepingPosition = { rewrite: (query: string) => `UPDATE store SET last_position = ${LAST_POSITION}; ${query}` }

/** Turns `INSERT OR REPLACE`, which fires no delete trigger, into an upsert. The first column must be the key. */
function asUpsert(query: string): string {
  const [key, ...columns] = /\((.*?)\)/.exec(query)![1]!.split(', ')
  const updates = columns.map((column) => `${column} = excluded.${column}`).join(', ')
  return `${query.replace(' OR REPLACE', '')} ON CONFLICT (${key}) DO UPDATE SET ${updates}`
}

const adaptations: { readonly [Name in keyof Statements]?: Adaptation } = {
  head: fromHeads,
  appendable: fromHeads,
  documents: fromHeads,
  livingDocuments: fromHeads,
  sizes: { rewrite: (query) => query.replace(/\blength\((\w+)\)/g, (_, column) => joinedLengthSql(column)) },
  cutLog: keepingPosition,
  dropLog: keepingPosition,
  addDocument: { large: [5] },
  setDocument: { large: [5] },
  addEntry: { large: [5, 6] },
  putSnapshot: { large: [2, 3], rewrite: asUpsert },
  putReceipt: { large: [4] },
  putValue: { large: [1], rewrite: asUpsert },
}

/** The log has no row ids. Reporting 1 keeps `indexedTo` at 0 or above, so every entry counts as indexed. */
const UNCOUNTED = { changes: 0, lastInsertRowid: 1 }
const skipped: SqliteStatement = { run: () => UNCOUNTED, get: () => undefined, all: () => [] }

export function objectStatements(sql: ObjectSql, readBytesMax: number): Statements {
  const adapt = ([name, shared]: [string, string]): [string, SqliteStatement] => {
    const { rewrite, large = [] } = adaptations[name as keyof Statements] ?? {}
    const query = prefixed(rewrite?.(shared) ?? shared)
    const all = (...values: SqlValue[]) => readRows(sql, sql.exec(query, ...values), readBytesMax)
    const run = (...values: SqlValue[]) => {
      sql.exec(query, ...values.map((value, i) => (large.includes(i) ? split(sql, value as Uint8Array) : value)))
      return name === 'purgeReceipts' ? { ...UNCOUNTED, changes: numberOf(sql, 'changes()') } : UNCOUNTED
    }
    return [name, { run, all, get: (...values) => all(...values)[0] }]
  }
  const statements = Object.fromEntries(Object.entries(statementSql).map(adapt)) as Statements
  return { ...withoutDeferredIndex(statements), appendDocument: skipped }
}

/** Indexes every entry at once. Deferring that would write each row twice. */
function withoutDeferredIndex(statements: Statements): Statements {
  return {
    ...statements,
    addEntry: { ...skipped, run: (...values) => statements.addEntry.run(...values.slice(0, -1), null) },
    indexLog: skipped,
    unindexedLog: skipped,
    unindexedTenantLog: skipped,
    unindexedFirstEntry: skipped,
    unindexedSize: { ...skipped, get: () => ({ bytes: 0 }) },
    cutUnindexedLog: skipped,
    dropUnindexedLog: skipped,
  }
}

/** Reads all rows of a cursor. Split values are loaded last, when the total size is known to be within the limit. */
function readRows(sql: ObjectSql, cursor: ReturnType<ObjectSql['exec']>, bytesMax: number): unknown[] {
  let bytes = 0
  const rows = Array.from(cursor, (row) => {
    for (const value of Object.values(row))
      if (value instanceof ArrayBuffer) bytes += joinedLength(new Uint8Array(value))
    if (bytes <= bytesMax) return row
    throw new StoreError(
      'STORE_IO',
      `the result exceeds readBytesMax (${bytesMax} bytes); read fewer entries at a time`,
      { cause: new RangeError(`${bytes} bytes or more`) },
    )
  })
  for (const row of rows) {
    for (const [column, value] of Object.entries(row)) {
      if (value instanceof ArrayBuffer) row[column] = joined(sql, new Uint8Array(value))
    }
  }
  return rows
}
