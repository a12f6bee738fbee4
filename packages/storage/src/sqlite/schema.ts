/**
 * Numbered schema migrations, one per format. To change the schema, append a step and give its reason; never edit
 * earlier steps. `DESIGN.md` explains the design of each table.
 *
 * Names and attributes are UTF-8 BLOBs (`text.ts`). `STRICT` makes SQLite reject values of the wrong type.
 */
export const migrations: readonly string[] = [
  // 1. Initial schema.
  `
CREATE TABLE store (
  one INTEGER PRIMARY KEY CHECK (one = 1),
  store_id BLOB NOT NULL,
  fence_token BLOB NOT NULL,
  -- Transactions ever committed: what the fence file counts along.
  transactions INTEGER NOT NULL,
  -- Kept apart from the log, whose last entry may be compacted away while its position must not come again.
  last_position INTEGER NOT NULL
) STRICT;

CREATE TABLE tenants (
  tenant INTEGER PRIMARY KEY,
  name BLOB NOT NULL UNIQUE
) STRICT;

-- One row per document ever begun. Rows are never removed: a deleted document keeps its version and incarnation.
CREATE TABLE documents (
  document INTEGER PRIMARY KEY,
  tenant INTEGER NOT NULL,
  id BLOB NOT NULL,
  version INTEGER NOT NULL,
  incarnation BLOB NOT NULL,
  deleted INTEGER NOT NULL,
  attributes BLOB NOT NULL,
  snapshot_version INTEGER NOT NULL,
  compacted_version INTEGER NOT NULL,
  UNIQUE (tenant, id)
) STRICT;

-- So that a page of living documents costs the same beside any number of deleted ones.
CREATE INDEX documents_alive ON documents (tenant, id) WHERE deleted = 0;

-- The position is the rowid: entries are appended at the end of the table, whatever document they belong to.
CREATE TABLE log (
  position INTEGER PRIMARY KEY,
  document INTEGER NOT NULL,
  version INTEGER NOT NULL,
  tenant INTEGER NOT NULL,
  -- The incarnation that this entry ended; NULL for a change of the current one.
  ends BLOB,
  change BLOB NOT NULL,
  attributes BLOB NOT NULL
) STRICT;
CREATE UNIQUE INDEX log_version ON log (document, version);
-- Holds the rowid too, so it is ordered by (tenant, position).
CREATE INDEX log_arrival ON log (tenant);

-- Apart from the documents, whose rows stay small.
CREATE TABLE snapshots (
  document INTEGER PRIMARY KEY,
  version INTEGER NOT NULL,
  bytes BLOB NOT NULL,
  attributes BLOB NOT NULL
) STRICT;

CREATE TABLE receipts (
  receipt INTEGER PRIMARY KEY,
  tenant INTEGER NOT NULL,
  scope BLOB NOT NULL,
  key BLOB NOT NULL,
  request_hash BLOB NOT NULL,
  answer BLOB NOT NULL,
  expires_at_ms INTEGER,
  UNIQUE (tenant, scope, key)
) STRICT;
CREATE INDEX receipts_expiry ON receipts (expires_at_ms) WHERE expires_at_ms IS NOT NULL;

CREATE TABLE host_values (
  name BLOB PRIMARY KEY,
  value BLOB NOT NULL
) STRICT, WITHOUT ROWID;
`,
  // 2. The position is no longer the rowid, because imported entries keep their positions, which can collide across
  //    tenants. The new column stays NULL in format 1 rows, since filling it would rewrite the whole log.
  `
ALTER TABLE log RENAME COLUMN position TO entry;
ALTER TABLE log ADD COLUMN position INTEGER;
DROP INDEX log_arrival;
CREATE UNIQUE INDEX log_arrival ON log (tenant, coalesce(position, entry));
`,
  // 3. The newest entries are indexed later in bulk (`deferred-index.ts`). Previously, every commit wrote a page of
  //    each index for each of its documents. Existing rows are unchanged.
  `
ALTER TABLE log ADD COLUMN young INTEGER;
DROP INDEX log_version;
CREATE INDEX log_version ON log (document, version) WHERE young IS NULL;
DROP INDEX log_arrival;
CREATE INDEX log_arrival ON log (tenant, coalesce(position, entry)) WHERE young IS NULL;
ALTER TABLE store ADD COLUMN indexed_to INTEGER NOT NULL DEFAULT 0;
UPDATE store SET indexed_to = (SELECT coalesce(max(entry), 0) FROM log);
`,
  // 4. Checksums (`common/checksums.ts`), NULL in older rows. The index keeps a second copy of each value's name, which
  //    `open.ts` verifies. Without it, a value with a corrupt name would appear not to exist.
  `
ALTER TABLE documents ADD COLUMN checksum INTEGER;
ALTER TABLE log ADD COLUMN checksum INTEGER;
ALTER TABLE snapshots ADD COLUMN checksum INTEGER;
ALTER TABLE receipts ADD COLUMN checksum INTEGER;
ALTER TABLE host_values ADD COLUMN checksum INTEGER;
CREATE INDEX host_values_names ON host_values (name);
`,
  // 5. Snapshots may be compressed (`common/compression.ts`). Quotas use the uncompressed length, which is indexed
  //    because reading it from the row would mean skipping over the whole snapshot.
  `
ALTER TABLE snapshots ADD COLUMN plain_length INTEGER;
CREATE INDEX snapshots_plain ON snapshots (document, plain_length) WHERE plain_length IS NOT NULL;
`,
  // 6. Format 5 beside a journal.
  '',
  // 7. Documents of format 3 and grants of format 2, which earlier releases would misread.
  '',
]

/** "JNRY" in the file header distinguishes a store from other SQLite databases. */
export const applicationId = 0x4a4e5259

/** Version of the schema, in `user_version`. */
export const format: number = migrations.length

/** Format 7 beside a journal that may hold later writes (`journal/`). The next schema must skip this number. */
export const journalFormat = 8

export const hasJournal = (version: number): boolean => version === 6 || version === journalFormat
