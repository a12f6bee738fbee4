/** Reads the rows of a damaged database. SQLite stops at the first damaged page, so table scans resume after it. */
import type { SqliteDatabase } from './driver.ts'
import { isUnreadable } from './failure.ts'

export type Row = Parameters<ReturnType<SqliteDatabase['prepare']>['run']>

export interface Scan {
  readonly columns: readonly string[]
  /** The SQL that follows `FROM`. */
  readonly from: string
  readonly onRow: (row: Row) => void
}

/** Calls `onRow` for each row. Stops and returns false at damage. Avoids prepared statements (see `driver.ts`). */
export function scanRows(database: SqliteDatabase, { columns, from, onRow }: Scan): boolean {
  let failure: { readonly error: unknown } | undefined
  const take = (...row: unknown[]): null => {
    try {
      onRow(row as Row)
    } catch (error) {
      failure = { error }
      throw error
    }
    return null
  }
  // Drivers read the arity from the function's `length`.
  database.function('joinery_row', Object.defineProperty(take, 'length', { value: columns.length }))
  // Replace out-of-range integers with 0, because a corrupt value may be too large for a JavaScript number.
  const safe = columns.map(
    (name) => `iif(typeof(${name}) = 'integer' AND ${name} NOT BETWEEN -9e15 AND 9e15, 0, ${name})`,
  )
  try {
    database.exec(`SELECT joinery_row(${safe.join(', ')}) FROM ${from}`)
    return true
  } catch (error) {
    if (failure) throw failure.error
    if (isUnreadable(error)) return false
    throw error
  }
}

/** Calls `onRow` for every readable row of a rowid table, skipping damaged pages. */
export function scanTable(database: SqliteDatabase, { columns, from: table, onRow }: Scan): void {
  let next = 0
  const isReadFrom = (first: number, limit: number, take: Scan['onRow']) =>
    scanRows(database, {
      columns: ['rowid', ...columns],
      from: `${table} NOT INDEXED WHERE rowid >= ${first} LIMIT ${limit}`,
      onRow: take,
    })
  const take = ([rowid, ...row]: Row): void => {
    next = Math.max(next, Number(rowid)) + 1
    onRow(row)
  }
  while (!isReadFrom(next, -1, take)) {
    const readable = firstReadable(next, (rowid) => isReadFrom(rowid, 1, () => {}))
    if (readable === undefined) return
    next = readable
  }
}

/** Finds the next readable row id after a damaged one. The step grows slowly, so few intact pages are skipped. */
function firstReadable(damaged: number, isReadable: (rowid: number) => boolean): number | undefined {
  for (let start = damaged, last = damaged; last < Number.MAX_SAFE_INTEGER / 2;) {
    const step = Math.ceil((last - start + 1) / 64)
    if (!isReadable(last + step)) last += step
    else if (step === 1) return last + 1
    else start = last
  }
  return undefined
}
