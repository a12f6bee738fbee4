/** Removes the store from a Durable Object. `deleteAll()` would also remove the data of the application. */
import { hasStore } from './open.ts'
import { numberOf, type ObjectStorage } from './platform.ts'

/** Parts come first, because otherwise the triggers of other tables would delete any number of them. */
const TABLES = ['parts', 'log', 'snapshots', 'receipts', 'documents', 'host_values', 'tenants']
const PARTS_MAX = 64
const ROWS_MAX = 2_000

/**
 * Deletes a bounded number of rows, and drops the tables once they are empty. Returns whether the store is gone.
 * It must not be open or be opened until then.
 */
export function dropStoreStep(storage: ObjectStorage): boolean {
  if (!hasStore(storage)) return true
  const { sql } = storage
  for (const table of TABLES) {
    sql.exec(`DELETE FROM joinery_${table} LIMIT ?`, table === 'parts' ? PARTS_MAX : ROWS_MAX)
    if (numberOf(sql, `EXISTS (SELECT 1 FROM joinery_${table})`) === 1) return false
  }
  storage.transactionSync(() => {
    sql.exec('DROP VIEW joinery_heads')
    for (const table of [...TABLES, 'store']) sql.exec(`DROP TABLE joinery_${table}`)
  })
  return true
}
