/**
 * The schema of the SQLite store, adapted to a database that bills every written row and index entry. There is one step
 * per format: append a step to change the schema, and never edit earlier ones. `DESIGN.md` has the reasons.
 */
import { migrations as fileMigrations } from '../sqlite/schema.ts'
import { partTriggers } from './parts.ts'

/** Matches the tables of the SQLite store, and the indexes and triggers that are named after them. */
const NAMES = /\b(store|(tenants|documents|log|snapshots|receipts|host_values)(_\w+)?)\b/g

/** Renames the tables in SQL, so that they cannot collide with those of the application. */
export const prefixed = (sql: string): string => sql.replace(NAMES, 'joinery_$1')

const firstFormat = (): string => `${fileMigrations.slice(0, 5).join('')}
ALTER TABLE store ADD COLUMN format INTEGER NOT NULL DEFAULT 0;
INSERT INTO store (one, store_id, fence_token, transactions, last_position) VALUES (1, x'', x'', 0, 0);
DROP INDEX host_values_names;

-- Clustering by document saves an index. "entry" and "young" are constant, and exist for the shared statements.
DROP TABLE log;
CREATE TABLE log (
  document INTEGER NOT NULL,
  version INTEGER NOT NULL,
  tenant INTEGER NOT NULL,
  position INTEGER NOT NULL,
  entry INTEGER NOT NULL DEFAULT 0,
  young INTEGER,
  ends BLOB,
  checksum INTEGER NOT NULL,
  attributes BLOB NOT NULL,
  change BLOB NOT NULL,
  PRIMARY KEY (document, version)
) STRICT, WITHOUT ROWID;
CREATE INDEX log_arrival ON log (tenant, coalesce(position, entry));

-- An append does not update the row of its document. The current version is that of the newest entry.
CREATE VIEW joinery_heads AS
  SELECT document, tenant, id, incarnation, deleted, attributes, snapshot_version, compacted_version,
    newest AS version, checksum + newest - version AS checksum
  FROM (SELECT *, max(version,
    coalesce((SELECT max(version) FROM log WHERE log.document = documents.document), 0)) AS newest FROM documents);

CREATE TABLE joinery_parts (part INTEGER PRIMARY KEY, bytes BLOB NOT NULL) STRICT;
${partTriggers('documents', 'attributes')}
${partTriggers('log', 'change')}
${partTriggers('log', 'attributes')}
${partTriggers('snapshots', 'bytes')}
${partTriggers('snapshots', 'attributes')}
${partTriggers('receipts', 'answer')}
${partTriggers('host_values', 'value')}`

/** Rows of the log may be packed (`log/packing.ts`). Adding a column would scan the log, so it uses "young". */
const packedLog = (): string => `DROP VIEW joinery_heads;
CREATE VIEW joinery_heads AS
  SELECT document, tenant, id, incarnation, deleted, attributes, snapshot_version, compacted_version,
    newest AS version, checksum + newest - version AS checksum
  FROM (SELECT *, max(version, coalesce((SELECT version + coalesce(young, 1) - 1 FROM log
    WHERE log.document = documents.document ORDER BY version DESC LIMIT 1), 0)) AS newest FROM documents);`

/** Documents may have format 3 and grants format 2, which earlier releases would misread. No table changes. */
const laterContent = (): string => 'SELECT 1'

export const migrations: readonly (() => string)[] = [firstFormat, packedLog, laterContent]
