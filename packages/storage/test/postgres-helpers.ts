import { Client } from 'pg'
import { until } from '../../../scripts/vitest/until.ts'

/** Runs statements as an administrator would, over a connection of its own. */
export async function sql<Row extends object = Record<string, unknown>>(
  url: string,
  text: string,
  values: unknown[] = [],
): Promise<Row[]> {
  const client = new Client({ connectionString: url })
  await client.connect()
  try {
    return (await client.query<Row>(text, values)).rows
  } finally {
    await client.end()
  }
}

/** Holds what a statement locks. Answers what lets go of it. */
export async function holding(url: string, statement: string): Promise<() => Promise<void>> {
  const client = new Client({ connectionString: url })
  await client.connect()
  await client.query('BEGIN')
  await client.query(statement)
  return () => client.end()
}

/** Resolves when no store is connected to the server any more. */
export async function nobodyConnected(url: string): Promise<void> {
  const count = "SELECT count(*)::int AS count FROM pg_stat_activity WHERE application_name = 'joinery'"
  await until(async () => (await sql<{ count: number }>(url, count))[0]!.count === 0, 'no connected store')
}
