/**
 * Backward-compatible migrations, after which older and newer servers can still share a store. They are recorded in a
 * separate table, because older releases reject unknown versions in `migrations`. Never change a released step.
 *
 * These steps must not add a column to `documents`: running servers have prepared `SELECT documents.*`, and PostgreSQL
 * fails a prepared statement whose columns change.
 */
import type { Client } from 'pg'

/** Set on each connection of a server that writes checksums. */
export const CHECKSUMS_SETTING = 'joinery.checksums'

/** Servers work without this format, so a role that does not own the tables skips it. */
const OPTIMISTIC_FORMAT = 5

const IS_EARLIER_RELEASE = `current_setting('${CHECKSUMS_SETTING}', true) IS DISTINCT FROM 'on'`

export const compatibleMigrations: ReadonlyMap<number, string> = new Map([
  // Adds checksums (`common/checksums.ts`). Older releases do not write them, so when such a release updates a row, a
  // trigger clears the stale checksum. Each trigger fires on a column that older releases set in every update.
  [
    2,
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
    CREATE FUNCTION clear_checksum() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN NEW.checksum := NULL; RETURN NEW; END $$;
    CREATE FUNCTION clear_head_checksum() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN
        EXECUTE format('DELETE FROM %I.head_checksums WHERE tenant = $1 AND document = $2', TG_TABLE_SCHEMA)
          USING OLD.tenant, OLD.document;
        RETURN NEW;
      END $$;
    CREATE TRIGGER clear_checksum BEFORE UPDATE OF compacted_version ON documents
      FOR EACH ROW WHEN (${IS_EARLIER_RELEASE}) EXECUTE FUNCTION clear_head_checksum();
    CREATE TRIGGER clear_checksum BEFORE UPDATE OF version ON snapshots
      FOR EACH ROW WHEN (${IS_EARLIER_RELEASE}) EXECUTE FUNCTION clear_checksum();
    CREATE TRIGGER clear_checksum BEFORE UPDATE OF request_hash ON receipts
      FOR EACH ROW WHEN (${IS_EARLIER_RELEASE}) EXECUTE FUNCTION clear_checksum();
    CREATE TRIGGER clear_checksum BEFORE UPDATE OF value ON host_values
      FOR EACH ROW WHEN (${IS_EARLIER_RELEASE}) EXECUTE FUNCTION clear_checksum();
    `,
  ],
  // Adds a second copy of each value's checksum (`value-witnesses.ts`). A trigger maintains the copy, even when an
  // older release writes. New tables get the same privileges as existing ones, so that servers that do not own the
  // tables can use them.
  [
    3,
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
        ('host_values', 'host_value_witnesses'), ('documents', 'head_checksums'), ('migrations', 'compatible_migrations')
      ) AS tables (model, added) JOIN pg_class ON pg_class.oid = model::regclass, aclexplode(relacl) AS acl LOOP
        EXECUTE format('GRANT %s ON %I TO %s', given.privilege_type, given.added,
          CASE given.grantee WHEN 0 THEN 'PUBLIC' ELSE given.grantee::regrole::text END);
      END LOOP;
    END $$;
    `,
  ],
  // Lets a commit choose its positions while it is being stored (`group.ts`). Older releases read the entries of such
  // commits without a checksum.
  [
    OPTIMISTIC_FORMAT,
    `
    ALTER TABLE log ADD COLUMN movable_checksum bigint;
    CREATE FUNCTION refuse_outdated_commit() RETURNS void LANGUAGE plpgsql AS $$
      BEGIN
        RAISE serialization_failure USING MESSAGE = 'another server has changed a document; the commit is retried';
      END $$;
    `,
  ],
])

/**
 * Waits for running commits and blocks new ones, since every commit first updates `seats`. Otherwise a commit and the
 * migration could lock the other tables in different orders and deadlock.
 */
const LOCK_TABLES = 'LOCK TABLE seats IN EXCLUSIVE MODE'

/** Applies pending migrations in the caller's transaction. None of them rewrites a table. */
export async function migrateCompatibly(client: Client): Promise<void> {
  if (!(await hasTable(client))) {
    await client.query(
      'CREATE TABLE compatible_migrations (version integer PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now())',
    )
  }
  const applied = await client.query<{ version: number }>('SELECT version FROM compatible_migrations')
  for (const [version, sql] of compatibleMigrations) {
    if (applied.rows.some((row) => row.version === version)) continue
    if (version === OPTIMISTIC_FORMAT && !(await mayMigrate(client))) continue
    await client.query(LOCK_TABLES)
    await client.query(sql)
    await client.query('INSERT INTO compatible_migrations (version) VALUES ($1)', [version])
  }
}

async function hasTable(client: Client): Promise<boolean> {
  const { rows } = await client.query("SELECT WHERE to_regclass('compatible_migrations') IS NOT NULL")
  return rows.length > 0
}

/** Returns whether the schema has all tables and columns that reads need. */
export async function isReadable(client: Client): Promise<boolean> {
  if (!(await hasTable(client))) return false
  const needed = [...compatibleMigrations.keys()].filter((version) => version !== OPTIMISTIC_FORMAT)
  const { rows } = await client.query('SELECT FROM compatible_migrations WHERE version = ANY($1)', [needed])
  return rows.length === needed.length
}

async function mayMigrate(client: Client): Promise<boolean> {
  const { rows } = await client.query(`SELECT FROM pg_class WHERE oid = 'log'::regclass
    AND pg_has_role(relowner, 'USAGE') AND has_schema_privilege(relnamespace, 'CREATE')`)
  if (rows.length === 0) {
    process.emitWarning('Commits to one tenant wait for each other: start once with the role that owns the tables')
  }
  return rows.length > 0
}

export async function isOptimistic(client: Client): Promise<boolean> {
  const { rows } = await client.query('SELECT FROM compatible_migrations WHERE version = $1', [OPTIMISTIC_FORMAT])
  return rows.length > 0
}
