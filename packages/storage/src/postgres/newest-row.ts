/**
 * Finds the rows that every commit updates: those of the owner slot and of the tenant.
 *
 * While any snapshot is open, as during `pg_dump`, PostgreSQL keeps all versions of a row, and a search for its key
 * visits each of them. An index orders equal keys by their place in the table, so a backward scan meets the latest
 * version first, and can stop there. The condition is a range, because the planner drops the order of an equality.
 */

/** Returns a subquery for the row whose `key` equals the SQL expression `value`, with its `row_id`. */
export function newestRow(
  key: 'seats.seat' | 'tenants.tenant' | 'tenants.name',
  value: string,
  lock: '' | 'FOR UPDATE' = '',
): string {
  const [table, column] = key.split('.')
  return `(SELECT ctid AS row_id, * FROM ${table} AS found WHERE found.${column} BETWEEN ${value} AND ${value}
    ORDER BY found.${column} DESC LIMIT 1 ${lock})`
}
