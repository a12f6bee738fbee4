import { StoreError } from '@joinery/sync'
import type { Client } from 'pg'
import { lockNumber, seatLock } from './lock-names.ts'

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
  // 2. Checksums (`common/checksums.ts`). Existing rows have none.
  `
  ALTER TABLE snapshots ADD COLUMN checksum bigint;
  ALTER TABLE log ADD COLUMN checksum bigint;
  ALTER TABLE receipts ADD COLUMN checksum bigint;
  ALTER TABLE host_values ADD COLUMN checksum bigint;
  CREATE TABLE head_checksums (
    tenant bigint NOT NULL,
    document bigint NOT NULL,
    checksum bigint NOT NULL,
    PRIMARY KEY (tenant, document)
  ) WITH (fillfactor = 50);
  `,
  // 3. A second copy of each value's checksum (`value-witnesses.ts`). New tables get the same privileges as existing
  // ones, so that servers that do not own the tables can use them.
  `
  CREATE TABLE host_value_witnesses (name bytea PRIMARY KEY, checksum bigint);
  CREATE FUNCTION witness_value() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN
      IF TG_OP <> 'INSERT' AND OLD.name IS DISTINCT FROM NEW.name THEN
        EXECUTE format('DELETE FROM %I.host_value_witnesses WHERE name = $1', TG_TABLE_SCHEMA) USING OLD.name;
      END IF;
      IF TG_OP <> 'DELETE' THEN
        EXECUTE format('INSERT INTO %I.host_value_witnesses VALUES ($1, $2)
          ON CONFLICT (name) DO UPDATE SET checksum = excluded.checksum', TG_TABLE_SCHEMA) USING NEW.name, NEW.checksum;
      END IF;
      RETURN NULL;
    END $$;
  CREATE TRIGGER witness_value AFTER INSERT OR UPDATE OR DELETE ON host_values
    FOR EACH ROW EXECUTE FUNCTION witness_value();
  INSERT INTO host_value_witnesses SELECT name, checksum FROM host_values ON CONFLICT DO NOTHING;
  DO $$ DECLARE given record; BEGIN
    FOR given IN SELECT added, acl.* FROM (VALUES
      ('host_values', 'host_value_witnesses'), ('documents', 'head_checksums')
    ) AS tables (model, added) JOIN pg_class ON pg_class.oid = model::regclass, aclexplode(relacl) AS acl LOOP
      EXECUTE format('GRANT %s ON %I TO %s', given.privilege_type, given.added,
        CASE given.grantee WHEN 0 THEN 'PUBLIC' ELSE given.grantee::regrole::text END);
    END LOOP;
  END $$;
  `,
  // 4. Snapshots may be compressed (`common/compression.ts`).
  '',
  // 5. A commit can choose its positions while it is being stored (`group.ts`).
  `
  ALTER TABLE log ADD COLUMN movable_checksum bigint;
  CREATE FUNCTION refuse_outdated_commit() RETURNS void LANGUAGE plpgsql AS $$
    BEGIN
      RAISE serialization_failure USING MESSAGE = 'another server has changed a document; the commit is retried';
    END $$;
  `,
  // 6. Up to 0.4.0, steps 2, 3 and 5 were recorded in a table of their own, and triggers let older servers write.
  `
  DROP FUNCTION IF EXISTS clear_checksum, clear_head_checksum CASCADE;
  DROP TABLE IF EXISTS compatible_migrations;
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

/** Finds the steps that were applied, without writing. Rejects foreign schemas and newer formats. */
export async function findMigrations(
  client: Client,
  { schema, mayCreate }: MigrateOptions,
): Promise<Pick<Found, 'exists' | 'migrated'> & { readonly applied: ReadonlySet<number> }> {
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
  if (!migrated) return { exists, migrated, applied: new Set() }
  const applied = await appliedSteps(client)
  const version = Math.max(0, ...applied)
  if (version > migrations.length) {
    const known = `but this release supports only up to ${migrations.length}`
    throw new StoreError('STORE_FORMAT', `the store is at migration ${version}, ${known}`)
  }
  return { exists, migrated, applied }
}

async function appliedSteps(client: Client): Promise<Set<number>> {
  const { rows: tables } = await client.query("SELECT WHERE to_regclass('compatible_migrations') IS NOT NULL")
  const further = tables.length > 0 ? ' UNION SELECT version FROM compatible_migrations' : ''
  const { rows } = await client.query<{ version: number }>(`SELECT version FROM migrations${further}`)
  return new Set(rows.map(({ version }) => version))
}

/** Migrates the schema in the caller's transaction and under its lock. Throws `STORE_LOCKED` while it is in use. */
export async function migrate(client: Client, options: MigrateOptions): Promise<void> {
  const { exists, migrated, applied } = await findMigrations(client, options)
  if (applied.has(migrations.length)) return
  if (applied.size > 0) await requireUnused(client, options.schema)
  // Avoid `IF NOT EXISTS`, which requires the CREATE privilege even if the schema exists.
  if (!exists) await client.query(`CREATE SCHEMA "${options.schema}"`)
  if (!migrated) {
    await client.query(
      'CREATE TABLE migrations (version integer PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now())',
    )
  }
  for (const [i, sql] of migrations.entries()) {
    if (!applied.has(i + 1)) await client.query(sql)
    await client.query('INSERT INTO migrations (version) VALUES ($1) ON CONFLICT DO NOTHING', [i + 1])
  }
}

/** Servers of different releases must not share a store, because the older would not follow the rules of the newer. */
async function requireUnused(client: Client, schema: string): Promise<void> {
  // This also fences off holders of slots that are only disconnected.
  const seats = await client.query<{ seat: number }>('UPDATE seats SET fence = fence + 1 RETURNING seat')
  for (const { seat } of seats.rows) {
    const text = `SELECT WHERE pg_try_advisory_xact_lock(${lockNumber})`
    if ((await client.query(text, [seatLock(schema, seat)])).rows.length > 0) continue
    const error = new StoreError('STORE_LOCKED', 'a server of an earlier release has the store open')
    throw Object.assign(error, { advice: 'Stop all servers, upgrade them, and start them again.' })
  }
}
