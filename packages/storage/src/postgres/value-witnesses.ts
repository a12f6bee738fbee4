/**
 * PostgreSQL's page checksums do not detect zeroed or outdated pages. Each value therefore has a witness: a copy of its
 * name and checksum in another table, and thus on another page. A value that differs from its witness is damaged.
 */
import type { Client } from 'pg'
import { stateOf } from './failure.ts'

/** Finds a row that exists in only one of the two tables. Appending '' keeps the join from using an index. */
const HAS_LOST_ROWS = `SELECT FROM host_values AS kept FULL JOIN host_value_witnesses AS witness
  ON kept.name || ''::bytea = witness.name || ''::bytea WHERE kept.name IS NULL OR witness.name IS NULL LIMIT 1`

/**
 * Reindexing is needed because index entries still point to the slots of lost rows. Once new rows reuse those slots, a
 * write to one name could change or delete the row of another.
 */
const RESTORE = `LOCK TABLE host_values, host_value_witnesses;
  REINDEX TABLE host_values; REINDEX TABLE host_value_witnesses;
  INSERT INTO host_value_witnesses SELECT name, checksum FROM host_values ON CONFLICT DO NOTHING`

const INSUFFICIENT_PRIVILEGE = '42501'

/** If rows were lost, rebuilds the indexes and any missing checksum copies. Lost values still read as damaged. */
export async function restoreWitnesses(client: Client): Promise<void> {
  if ((await client.query(HAS_LOST_ROWS)).rows.length === 0) return
  try {
    await client.query(RESTORE)
  } catch (error) {
    // Ignore permission errors: only a table's owner may rebuild its index, and reads report lost values either way.
    if (stateOf(error) !== INSUFFICIENT_PRIVILEGE) throw error
  }
}
