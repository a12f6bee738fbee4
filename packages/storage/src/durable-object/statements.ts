/** Runs the statements of the SQLite store on the schema of `schema.ts`. */
import { StoreError } from '@joinery/sync'
import type { SqliteStatement, SqlValue } from '../sqlite/driver.ts'
import { type Statements, statementSql } from '../sqlite/statements.ts'
import { lengthOf } from './log/packing.ts'
import type { LogReads } from './log/reads.ts'
import { joinedLengthSql, loaded, split } from './parts.ts'
import { numberOf, type ObjectSql } from './platform.ts'
import { prefixed } from './schema.ts'

interface Adaptation {
  readonly rewrite?: (query: string) => string
  /** The indexes of the parameters that may be split. Their columns need `partTriggers`. */
  readonly large?: readonly number[]
}

const fromHeads = { rewrite: (query: string) => query.replace('FROM documents', 'FROM joinery_heads') }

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
  addDocument: { large: [5] },
  setDocument: { large: [5] },
  putSnapshot: { large: [2, 3], rewrite: asUpsert },
  putReceipt: { large: [4] },
  putValue: { large: [1], rewrite: asUpsert },
}

const UNCOUNTED = { changes: 0, lastInsertRowid: 0 }
const skipped: SqliteStatement = { run: () => UNCOUNTED, get: () => undefined, all: () => [] }

export function objectStatements(sql: ObjectSql, log: LogReads, readBytesMax: number): Statements {
  const adapt = ([name, shared]: [string, string]): [string, SqliteStatement] => {
    const { rewrite, large = [] } = adaptations[name as keyof Statements] ?? {}
    // Every entry is indexed, and `young` has another meaning here.
    const query = prefixed(rewrite?.(shared) ?? shared).replaceAll(' AND young IS NULL', '')
    const all = (...values: SqlValue[]) => readRows(sql, sql.exec(query, ...values), readBytesMax)
    const run = (...values: SqlValue[]) => {
      sql.exec(query, ...values.map((value, i) => (large.includes(i) ? split(sql, value as Uint8Array) : value)))
      return name === 'purgeReceipts' ? { ...UNCOUNTED, changes: numberOf(sql, 'changes()') } : UNCOUNTED
    }
    return [name, { run, all, get: (...values) => all(...values)[0] }]
  }
  const statements = Object.fromEntries(Object.entries(statementSql).map(adapt)) as Statements
  const page = (entries: Iterable<object>, limit: unknown) => readRows(sql, first(entries, Number(limit)), readBytesMax)
  return {
    ...statements,
    ...withoutDeferredIndex,
    appendDocument: skipped,
    log: {
      ...skipped,
      all: (tenant, id, after, limit) =>
        page(log.ofDocument(tenant as Uint8Array, id as Uint8Array, Number(after)), limit),
    },
    tenantLog: {
      ...skipped,
      all: (tenant, after, limit) => page(log.ofTenant(tenant as Uint8Array, Number(after)), limit),
    },
    positionTaken: { ...skipped, get: (tenant, position) => log.at(tenant as Uint8Array, Number(position)) },
  }
}

/** Every entry is indexed at once. Deferring that would write each row twice. */
const withoutDeferredIndex: Partial<Statements> = {
  indexLog: skipped,
  unindexedLog: skipped,
  unindexedTenantLog: skipped,
  unindexedFirstEntry: skipped,
  unindexedSize: { ...skipped, get: () => ({ bytes: 0 }) },
  dropUnindexedLog: skipped,
}

function* first<T>(items: Iterable<T>, count: number): Generator<T> {
  let left = count
  if (left <= 0) return
  for (const item of items) {
    yield item
    left -= 1
    if (left === 0) return
  }
}

/** Reads all rows. Split values are loaded last, when the total size is known to be within the limit. */
function readRows(sql: ObjectSql, cursor: Iterable<object>, bytesMax: number): unknown[] {
  let bytes = 0
  const rows = Array.from(cursor, (row) => {
    for (const value of Object.values(row))
      if (value instanceof ArrayBuffer || value instanceof Uint8Array) bytes += lengthOf(value)
    if (bytes <= bytesMax) return row
    throw new StoreError(
      'STORE_IO',
      `the result exceeds readBytesMax (${bytesMax} bytes); read fewer entries at a time`,
      { cause: new RangeError(`${bytes} bytes or more`) },
    )
  })
  return rows.map((row) => loaded(sql, row))
}
