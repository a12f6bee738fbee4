/** The part of Cloudflare's `SqlStorage` that the store uses. */
export interface ObjectSql {
  /** Runs SQL and returns a cursor over its rows, in which BLOBs are `ArrayBuffer`s. */
  exec(query: string, ...bindings: unknown[]): Iterable<Record<string, unknown>>
  /** The size of the database in bytes. */
  readonly databaseSize: number
}

/** The part of Cloudflare's `DurableObjectStorage` that the store uses. Pass `ctx.storage`. */
export interface ObjectStorage {
  /** The object's SQLite database. */
  readonly sql: ObjectSql
  /** Runs a function in a transaction, which is rolled back if it throws. */
  transactionSync<T>(run: () => T): T
  /** Resolves when all earlier writes are durable. */
  sync(): Promise<void>
}

/** Returns the first row of a query. Exhausts the cursor, so that the runtime can reuse the compiled statement. */
export function firstRow<Row>(sql: ObjectSql, query: string, ...bindings: unknown[]): Row | undefined {
  return [...sql.exec(query, ...bindings)][0] as Row | undefined
}

/** Evaluates a numeric SQL expression. */
export function numberOf(sql: ObjectSql, expression: string, ...bindings: unknown[]): number {
  return firstRow<{ result: number }>(sql, `SELECT (${expression}) AS result`, ...bindings)!.result
}
