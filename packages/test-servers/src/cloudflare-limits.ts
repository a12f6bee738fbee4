/**
 * Enforces Cloudflare's documented SQL limits inside a test Worker, because local `workerd` is more lenient.
 * See https://developers.cloudflare.com/durable-objects/platform/limits/.
 */
const ROW_BYTES_MAX = 2_000_000
const STATEMENT_BYTES_MAX = 100_000
const PARAMETERS_MAX = 100
const PATTERN_BYTES_MAX = 50
/** The most that SQLite needs for a number or for the header of a column. */
const COLUMN_BYTES = 9

/** Rows as Cloudflare bills them, including index entries. */
export interface BilledRows {
  readonly rowsRead: number
  readonly rowsWritten: number
}

interface Storage {
  readonly sql: { exec(query: string, ...bindings: unknown[]): unknown }
}

/**
 * Patches `ctx.storage` so that a statement beyond a limit throws. Call it in the object's constructor. The size of a
 * row is estimated from the statement's parameters. Returns a function that reports the rows billed so far.
 */
export function enforceLimits({ sql }: Storage): () => BilledRows {
  const exec = sql.exec.bind(sql)
  const total = { rowsRead: 0, rowsWritten: 0 }
  const cursors: BilledRows[] = []
  const count = (): BilledRows => {
    for (const { rowsRead, rowsWritten } of cursors.splice(0)) {
      total.rowsRead += rowsRead
      total.rowsWritten += rowsWritten
    }
    return { ...total }
  }
  sql.exec = (query, ...bindings) => {
    check(query, bindings)
    const cursor = exec(query, ...bindings) as BilledRows
    // The counts of a cursor are final once the caller has consumed it.
    if (cursors.push(cursor) === 1) queueMicrotask(count)
    return cursor
  }
  return count
}

function check(query: string, bindings: readonly unknown[]): void {
  atMost(STATEMENT_BYTES_MAX, sizeOf(query), 'bytes per statement')
  atMost(PARAMETERS_MAX, bindings.length, 'bound parameters')
  const rowBytes = bindings.reduce<number>((sum, value) => sum + COLUMN_BYTES + sizeOf(value), 0)
  atMost(ROW_BYTES_MAX, rowBytes, 'bytes per row (SQLITE_TOOBIG)')
  for (const { 1: literal, index } of query.matchAll(/\b(?:LIKE|GLOB)\s+(?:'([^']*)'|\?)/gi)) {
    const pattern = literal ?? bindings[query.slice(0, index).split('?').length - 1]
    atMost(PATTERN_BYTES_MAX, sizeOf(pattern), 'bytes per pattern')
  }
}

function sizeOf(value: unknown): number {
  if (typeof value === 'string') return Buffer.byteLength(value)
  return value instanceof ArrayBuffer || ArrayBuffer.isView(value) ? value.byteLength : 0
}

function atMost(limit: number, found: number, what: string): void {
  if (found > limit) throw new Error(`Cloudflare allows ${limit} ${what}, got ${found}`)
}
