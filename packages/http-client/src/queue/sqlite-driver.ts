/** The subset of the `node:sqlite` API that the queue uses. A compatible package serves as a fallback. */
export interface SqliteDatabase {
  exec(sql: string): void
  prepare(sql: string): {
    run(...parameters: Uint8Array[]): unknown
    all(...parameters: Uint8Array[]): unknown[]
  }
  close(): void
}

interface SqliteModule {
  readonly DatabaseSync: new (path: string) => SqliteDatabase
}

export async function loadSqlite(): Promise<SqliteModule> {
  const builtIn = process.getBuiltinModule?.('node:sqlite') as SqliteModule | undefined
  // Import the fallback lazily, so that platforms without its prebuilt binary can still use built-in SQLite.
  return builtIn ?? ((await import('@photostructure/sqlite')) as SqliteModule)
}
