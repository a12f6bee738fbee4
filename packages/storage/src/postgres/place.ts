/** Tells whether a database still holds the data that was opened, or a copy that may lack commits. */
import type { Client } from 'pg'

/**
 * Reads the timeline from the control file, because Aurora and replicas refuse the functions of the write-ahead log.
 * A promotion records its timeline as the end of recovery. The next checkpoint, which can take minutes, clears that
 * field and records the timeline as its own, so the fields are read in this order.
 */
const TIMELINE = `greatest((SELECT min_recovery_end_timeline FROM pg_control_recovery()),
  (SELECT timeline_id FROM pg_control_checkpoint()))`

/**
 * Returns a fingerprint of the data's location: cluster, timeline, database and table. Restoring a dump, copying the
 * database, point-in-time recovery and promoting a replica each change it. It is stored, so its form must not change.
 */
export async function placeOf(client: Client): Promise<string> {
  const { rows } = await client.query<{ place: string }>(
    `SELECT concat_ws('/', (SELECT system_identifier FROM pg_control_system()), lpad(upper(to_hex(${TIMELINE})), 8, '0'),
      (SELECT oid FROM pg_database WHERE datname = current_database()), to_regclass('store')::oid) AS place`,
  )
  return rows[0]!.place
}
