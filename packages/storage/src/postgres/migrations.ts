import { StoreError } from '@joinery/sync'
import type { Client } from 'pg'
import { migrateCompatibly } from './compatible-migrations.ts'
import { COMPRESSED_FORMAT } from './compressed-format.ts'

/**
 * Numbered schema migrations. To change the schema, append a step and give its reason; never edit earlier steps.
 * `DESIGN.md` explains the design of each table.
 *
 * Names and attributes are stored as UTF-8 `bytea`, so they sort in byte order regardless of the database's collation
 * and, unlike `text`, can contain NUL.
 */
export const migrations: readonly string[] = [
  // 1. Initial schema.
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

/** The state of the schema before migration. */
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

/** Finds the last migration that was applied, without writing. Rejects foreign schemas and newer formats. */
export async function findMigration(
  client: Client,
  { schema, mayCreate }: MigrateOptions,
): Promise<Pick<Found, 'exists' | 'migrated'> & { readonly version: number }> {
  const { rows } = await client.query<Found>(
    `SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $2) AS exists, to_regclass($1) IS NOT NULL AS migrated,
      EXISTS (SELECT FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
        WHERE nspname = $2 AND relkind = 'r' AND relname <> 'file_pieces') AS others,
      $2 <> 'public' AND to_regclass('public.host_values') IS NOT NULL AND to_regclass('public.seats') IS NOT NULL AS elsewhere`,
    [`"${schema}".migrations`, schema],
  )
  const { exists, migrated, others, elsewhere } = rows[0]!
  if (!migrated && others) throw new StoreError('STORE_FORMAT', `schema ${schema} is neither empty nor a Joinery store`)
  if (!migrated && !mayCreate) throw new StoreError('STORE_ARGUMENT', `the database has no store in schema ${schema}`)
  // If a pooler ignored the search path earlier, the store's tables may have been created in `public`.
  if (!migrated && exists && elsewhere) {
    const remedy = `open schema "public", or drop schema ${schema} to create a new store`
    throw new StoreError('STORE_FORMAT', `schema ${schema} is empty, but "public" contains a store: ${remedy}`)
  }
  if (!migrated) return { exists, migrated, version: 0 }
  const applied = await client.query<{ version: number | null }>(
    'SELECT max(version) AS version FROM migrations WHERE version <> $1',
    [COMPRESSED_FORMAT],
  )
  const version = applied.rows[0]!.version ?? 0
  if (version > migrations.length) {
    const known = `but this release supports only up to ${migrations.length}`
    throw new StoreError('STORE_FORMAT', `the store is at migration ${version}, ${known}`)
  }
  return { exists, migrated, version }
}

/** Migrates the schema in the caller's transaction and under its lock. */
export async function migrate(client: Client, options: MigrateOptions): Promise<void> {
  const { exists, migrated, version } = await findMigration(client, options)
  // Avoid `IF NOT EXISTS`, which requires the CREATE privilege even if the schema exists.
  if (!exists) await client.query(`CREATE SCHEMA "${options.schema}"`)
  if (!migrated) {
    await client.query(
      'CREATE TABLE migrations (version integer PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now())',
    )
  }
  for (const [i, sql] of migrations.entries()) {
    if (i < version) continue
    await client.query(sql)
    await client.query('INSERT INTO migrations (version) VALUES ($1)', [i + 1])
  }
  await migrateCompatibly(client)
}
