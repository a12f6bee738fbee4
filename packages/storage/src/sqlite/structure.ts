/** Integrity checks for SQLite. They read tables in chunks, because queries block the event loop. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { DocumentKey } from '@joinery/sync'
import { lostName, type Structure } from '../common/structure.ts'
import { toText } from '../common/text.ts'
import type { OpenedStore } from './open.ts'

type Context = Pick<OpenedStore, 'database' | 'counters'>

const ROWS_MAX = 500

export function sqliteStructure(context: Context, saveCounters: () => Promise<void>): Structure {
  const { counters } = context
  return {
    headless: () => headless(context),
    hasLowCounters: async () => (await lastUsedPosition(context)) > counters.lastPosition,
    async raiseCounters() {
      const used = await lastUsedPosition(context)
      counters.lastPosition = Math.max(counters.lastPosition, used)
      await saveCounters()
    },
    async countUnchecked() {
      const values = context.database.prepare('SELECT count(*) AS found FROM host_values WHERE checksum IS NULL')
      let count = (values.get() as Found<number>).found
      for (const table of ['documents', 'log', 'snapshots', 'receipts']) {
        for await (const found of summaries<number>(context, table, 'sum(checksum IS NULL)')) count += found
      }
      return count
    },
  }
}

interface Found<T> {
  readonly found: T
  readonly last: number | null
}

/** Yields the value of an aggregate for each chunk of a table. */
async function* summaries<T>({ database }: Context, table: string, aggregate: string): AsyncGenerator<T> {
  const statement = database.prepare(`SELECT ${aggregate} AS found, max(place) AS last
    FROM (SELECT rowid AS place, * FROM ${table} WHERE rowid > ? ORDER BY rowid LIMIT ${ROWS_MAX}) AS part`)
  for (let row = statement.get(0) as Found<T>; row.last !== null; row = statement.get(row.last) as Found<T>) {
    yield row.found
    await nextTurn()
  }
}

async function lastUsedPosition(context: Context): Promise<number> {
  let last = 0
  const lasts = summaries<number>(context, 'log', 'max(coalesce(position, entry))')
  for await (const found of lasts) last = Math.max(last, found)
  return last
}

async function headless(context: Context): Promise<DocumentKey[]> {
  const isHeadless = 'NOT EXISTS (SELECT 1 FROM documents JOIN tenants USING (tenant) WHERE document = part.document)'
  const tenants = new Map<number, number | null>()
  for (const table of ['snapshots', 'log']) {
    const pair = `json_array(document, ${table === 'log' ? 'tenant' : 'NULL'})`
    for await (const found of summaries<string>(
      context,
      table,
      `json_group_array(${pair}) FILTER (WHERE ${isHeadless})`,
    )) {
      for (const [document, tenant] of JSON.parse(found) as [number, number | null][]) tenants.set(document, tenant)
    }
  }
  const names = context.database.prepare(`SELECT (SELECT name FROM tenants WHERE tenant = ?) AS name,
    (SELECT id FROM documents WHERE document = ?) AS id`)
  return [...tenants].map(([document, tenant]) => {
    const { name, id } = names.get(tenant, document) as Record<'name' | 'id', Uint8Array | null>
    return { tenant: name ? toText(name) : lostName(tenant ?? 'unknown'), id: id ? toText(id) : lostName(document) }
  })
}
