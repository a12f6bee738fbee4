/** Stores file content in a PostgreSQL table shared by all servers. The table is created on the first write. */

import { batches } from '@joinery/core/internal'
import { type FileStore, type StoredPiece, StoreError } from '@joinery/sync'
import type { QueryResultRow } from 'pg'
import { loadDriver } from '../common/driver.ts'
import { addressOf } from '../postgres/address.ts'
import { locate } from '../postgres/connect.ts'
import { connectionPool, retried } from '../postgres/connection-pool.ts'
import { stateOf, storeFailure } from '../postgres/failure.ts'
import { defaultPostgresLimits } from '../postgres/limits.ts'

export interface PostgresFilesOptions {
  /** The connection URL, as for `postgresStore`. */
  readonly url: string
  /** The database schema. Writes create it if it is missing; reads do not. Default `joinery`. */
  readonly schema?: string
  /** Whether files will only be read, so that a replica will do. Default false. */
  readonly readOnly?: boolean
}

/** The number of file pieces listed or removed per query. */
const PAGE = 1_000

/**
 * Disables compression, as images and videos are already compressed. `ALTER TABLE` takes an exclusive lock, which
 * would wait for `pg_dump`, so it runs only in the transaction that creates the table.
 */
const CREATE = `
  CREATE TABLE file_pieces (
    name text COLLATE "C" PRIMARY KEY,
    bytes bytea NOT NULL,
    written_at timestamptz NOT NULL DEFAULT now()
  );
  ALTER TABLE file_pieces ALTER COLUMN bytes SET STORAGE EXTERNAL`

const FIND = `
  SELECT current_schema() IS NOT NULL AS "hasSchema", to_regclass('file_pieces') IS NOT NULL AS "hasTable"`

const UNDEFINED_TABLE = '42P01'

type Query = <Row extends QueryResultRow>(text: string, values: unknown[]) => Promise<readonly Row[]>

export async function postgresFiles(options: PostgresFilesOptions): Promise<FileStore> {
  const { url, schema = 'joinery', readOnly = false } = options
  const driver = await loadDriver('pg', () => import('pg'))
  const limits = defaultPostgresLimits
  const address = addressOf(url, { driver, schema, limits, isReadOnly: readOnly })
  await locate(address).catch((error: unknown) => {
    throw storeFailure(error, 'cannot open the PostgreSQL file store')
  })
  const pool = connectionPool(address, limits.readConnectionsMax)

  const run: Query = async <Row extends QueryResultRow>(text: string, values: unknown[]) => {
    try {
      // All statements here are safe to repeat.
      return (await retried(pool, address, () => pool.query<Row>(text, values))).rows
    } catch (error) {
      throw storeFailure(error, 'cannot access the PostgreSQL file store')
    }
  }
  /** Like `run`, but treats a missing table as empty. Used for reads and deletes. */
  const query: Query = async (text, values) => {
    try {
      return await run(text, values)
    } catch (error) {
      if (stateOf((error as Error).cause) !== UNDEFINED_TABLE) throw error
      return (await hasTable(run, schema)) ? await run(text, values) : []
    }
  }
  let isPrepared = false
  const prepare = async (): Promise<void> => {
    if (!isPrepared) await createIfMissing(run, `CREATE SCHEMA "${schema}"`, () => hasSchema(run))
    isPrepared = true
  }
  let isCreated = false

  return {
    prepare,
    async write(name, bytes) {
      await prepare()
      if (!isCreated) await createIfMissing(run, CREATE, () => hasTable(run, schema))
      isCreated = true
      await run(
        `INSERT INTO file_pieces (name, bytes) VALUES ($1, $2)
          ON CONFLICT (name) DO UPDATE SET bytes = excluded.bytes, written_at = now()`,
        [name, Buffer.from(bytes)],
      )
    },
    async read(name) {
      const [row] = await query<{ bytes: Buffer }>('SELECT bytes FROM file_pieces WHERE name = $1', [name])
      return row?.bytes
    },
    async remove(names) {
      for (const some of batches(names, PAGE)) await query('DELETE FROM file_pieces WHERE name = ANY($1)', [some])
    },
    async *list(folder) {
      // `0` is the character after `/` in ASCII, so this is the upper bound for names in the folder.
      const end = folder === '' ? '~' : `${folder.slice(0, -1)}0`
      for (let after = folder; ;) {
        const rows = await query<{ name: string; bytes: number; written: number }>(
          `SELECT name, octet_length(bytes) AS bytes, extract(epoch FROM written_at)::float8 * 1000 AS written
            FROM file_pieces WHERE name > $1 AND name < $2 ORDER BY name LIMIT $3`,
          [after, end, PAGE],
        )
        for (const { name, bytes, written } of rows) yield { name, bytes, writtenMs: written } satisfies StoredPiece
        if (rows.length < PAGE) return
        after = rows.at(-1)?.name as string
      }
    },
    close: () => pool.end(),
  }
}

/** Returns whether the table exists. Throws `STORE_IO` for a missing schema, which must not pass for an empty store. */
async function hasTable(run: Query, schema: string): Promise<boolean> {
  const [found] = await run<{ hasSchema: boolean; hasTable: boolean }>(FIND, [])
  if (found?.hasSchema) return found.hasTable
  throw new StoreError('STORE_IO', `the database has no schema "${schema}" that this user can access`)
}

async function hasSchema(run: Query): Promise<boolean> {
  const [found] = await run<{ hasSchema: boolean }>(FIND, [])
  return found?.hasSchema === true
}

async function createIfMissing(run: Query, statement: string, exists: () => Promise<boolean>): Promise<void> {
  if (await exists()) return
  try {
    await run(statement, [])
  } catch (error) {
    // Another server may have created the schema or table concurrently.
    if (!(await exists())) throw error
  }
}
