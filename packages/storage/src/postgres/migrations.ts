import { StoreError } from '@joinery/sync'
import type { Client } from 'pg'
import { migrateCompatibly } from './compatible-migrations.ts'
import { COMPRESSED_FORMAT } from './compressed-format.ts'

/**
 * The tables, as numbered steps. A change of the schema is a new step at the end, with its reason; the steps before it are
 * never changed. `DESIGN.md` says why each table is shaped as it is.
 *
 * Names and attributes are `bytea` of UTF-8: their order is that of the bytes whatever the database's collation, and they may
 * hold NUL, which `text` may not.
 */
export const migrations: readonly string[] = [
  // 1. The first.
  `
  CREATE TABLE store (
    one boolean PRIMARY KEY CHECK (one),
    store_id text NOT NULL,
    place text NOT NULL
  );
  CREATE TABLE seats (
    seat integer PRIMARY KEY,
    fence bigint NOT NULL,
    store_id text NOT NULL,
    commits bigint NOT NULL DEFAULT 0
  ) WITH (fillfactor = 50);
  CREATE TABLE tenants (
    tenant bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    name bytea NOT NULL UNIQUE,
    last_position bigint NOT NULL DEFAULT 0,
    last_document bigint NOT NULL DEFAULT 0
  ) WITH (fillfactor = 50);
  CREATE TABLE documents (
    tenant bigint NOT NULL,
    document bigint NOT NULL,
    id bytea NOT NULL,
    version bigint NOT NULL,
    incarnation bytea NOT NULL,
    deleted boolean NOT NULL,
    attributes bytea NOT NULL,
    snapshot_version bigint NOT NULL,
    compacted_version bigint NOT NULL,
    PRIMARY KEY (tenant, document),
    UNIQUE (tenant, id)
  ) WITH (fillfactor = 70);
  CREATE INDEX documents_alive ON documents (tenant, id) WHERE NOT deleted;
  CREATE TABLE log (
    tenant bigint NOT NULL,
    document bigint NOT NULL,
    version bigint NOT NULL,
    position bigint NOT NULL,
    ends bytea,
    change bytea NOT NULL,
    attributes bytea NOT NULL,
    PRIMARY KEY (tenant, document, version)
  );
  CREATE UNIQUE INDEX log_arrival ON log (tenant, position);
  CREATE TABLE snapshots (
    tenant bigint NOT NULL,
    document bigint NOT NULL,
    version bigint NOT NULL,
    bytes bytea NOT NULL,
    attributes bytea NOT NULL,
    PRIMARY KEY (tenant, document)
  );
  CREATE TABLE receipts (
    tenant bigint NOT NULL,
    scope bytea NOT NULL,
    key bytea NOT NULL,
    request_hash bytea NOT NULL,
    answer bytea NOT NULL,
    expires_at_ms bigint,
    PRIMARY KEY (tenant, scope, key)
  );
  CREATE INDEX receipts_expiry ON receipts (expires_at_ms) WHERE expires_at_ms IS NOT NULL;
  CREATE TABLE host_values (
    name bytea PRIMARY KEY,
    value bytea NOT NULL
  );
  `,
]

/** What is there before anything is made. */
interface Found {
  readonly exists: boolean
  readonly migrated: boolean
  readonly others: boolean
  readonly elsewhere: boolean
}

interface MigrateOptions {
  readonly schema: string
  readonly mayCreate: boolean
}

/** Brings the schema up to date, in the caller's transaction and under its lock. Refuses what is no store, or a newer one. */
export async function migrate(client: Client, { schema, mayCreate }: MigrateOptions): Promise<void> {
  const { rows } = await client.query<Found>(
    `SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $2) AS exists, to_regclass($1) IS NOT NULL AS migrated,
      EXISTS (SELECT FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
        WHERE nspname = $2 AND relkind = 'r' AND relname <> 'file_pieces') AS others,
      $2 <> 'public' AND to_regclass('public.host_values') IS NOT NULL AND to_regclass('public.seats') IS NOT NULL AS elsewhere`,
    [`"${schema}".migrations`, schema],
  )
  const { exists, migrated, others, elsewhere } = rows[0]!
  if (!migrated && others) throw new StoreError('STORE_FORMAT', `schema ${schema} has other tables and is no store`)
  if (!migrated && !mayCreate) throw new StoreError('STORE_ARGUMENT', `the database has no store in schema ${schema}`)
  // A pool that dropped the search path had the tables made there, once, beside an empty schema.
  if (!migrated && exists && elsewhere) {
    const remedy = `open schema "public", where a store is, or drop schema ${schema} to begin a new one`
    throw new StoreError('STORE_FORMAT', `schema ${schema} is empty: ${remedy}`)
  }
  // Not by `IF NOT EXISTS`, which wants the right to create one even where it is there.
  if (!exists) await client.query(`CREATE SCHEMA "${schema}"`)
  if (!migrated) {
    await client.query(
      'CREATE TABLE migrations (version integer PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now())',
    )
  }
  const applied = await client.query<{ version: number | null }>(
    'SELECT max(version) AS version FROM migrations WHERE version <> $1',
    [COMPRESSED_FORMAT],
  )
  const version = applied.rows[0]!.version ?? 0
  if (version > migrations.length) {
    const known = `this version knows those up to ${migrations.length}`
    throw new StoreError('STORE_FORMAT', `the store has migration ${version}, ${known}`)
  }
  for (const [i, sql] of migrations.entries()) {
    if (i < version) continue
    await client.query(sql)
    await client.query('INSERT INTO migrations (version) VALUES ($1)', [i + 1])
  }
  await migrateCompatibly(client)
}
