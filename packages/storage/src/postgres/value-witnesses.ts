/**
 * A page of zeros passes PostgreSQL's checksum, and so does one with earlier content. So each value has a witness with
 * its name and checksum in another table, and thus on another page. A value that contradicts its witness is damaged.
 */
import type { Client } from 'pg'
import { stateOf } from './failure.ts'

/** The names are compared as expressions, so that no index is used. */
const HAS_LOST_ROWS = `SELECT FROM host_values AS kept FULL JOIN host_value_witnesses AS witness
  ON kept.name || ''::bytea = witness.name || ''::bytea WHERE kept.name IS NULL OR witness.name IS NULL LIMIT 1`

/**
 * An index still points to the places of lost rows, which new rows would take: a write under one name would then change
 * or delete the row of another.
 */
const RESTORE = `LOCK TABLE host_values, host_value_witnesses;
  REINDEX TABLE host_values; REINDEX TABLE host_value_witnesses;
  INSERT INTO host_value_witnesses SELECT name, checksum FROM host_values ON CONFLICT DO NOTHING`

const INSUFFICIENT_PRIVILEGE = '42501'

/** After a loss of rows, rebuilds the indexes and writes the witnesses that are missing. Lost values stay damaged. */
export async function restoreWitnesses(client: Client): Promise<void> {
  if ((await client.query(HAS_LOST_ROWS)).rows.length === 0) return
  try {
    await client.query(RESTORE)
  } catch (error) {
    // Only the owner of a table may rebuild its index. Reads report lost values either way.
    if (stateOf(error) !== INSUFFICIENT_PRIVILEGE) throw error
  }
}
