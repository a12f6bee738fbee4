/** An open snapshot, as of `pg_dump`, keeps every version of the rows that each commit updates. */
import { createDatabase } from '@joinery/test-servers'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { until } from '../../../scripts/vitest/until.ts'
import { postgresStore } from '../src/postgres.ts'
import { holding, sql } from './postgres-helpers.ts'
import { change } from './store-helpers.ts'

const database = await createDatabase()
afterAll(() => database.remove())
const { url } = database

/** Returns how many pages of the two tables were read so far. A session reports its counts when it ends. */
async function pagesRead(): Promise<number> {
  const sessions = "SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'joinery'"
  await until(async () => (await sql(url, sessions)).length === 0, 'no connected store')
  const [row] = await sql<{ pages: string }>(
    url,
    "SELECT sum(heap_blks_hit + heap_blks_read) AS pages FROM pg_statio_user_tables WHERE relname IN ('seats', 'tenants')",
  )
  return Number(row?.pages)
}

async function pagesPerCommit(name: string): Promise<number> {
  const [before, commits] = [await pagesRead(), 100]
  const store = await postgresStore({ url })
  for (let i = 0; i < commits; i += 1) {
    const key = { tenant: 'tenant', id: `${name} ${i}` }
    await store.commit(change(key, 0))
    expect((await store.head(key))?.version).toBe(1)
    expect(await store.log(key, { after: 0, limit: 9 })).toHaveLength(1)
  }
  await store.close()
  return ((await pagesRead()) - before) / commits
}

test('the cost of commits and reads does not grow with the commits since a snapshot was taken', async () => {
  await (await postgresStore({ url })).close()
  await pagesPerCommit('first')
  onTestFinished(await holding(url, 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT FROM joinery.store'))
  const early = await pagesPerCommit('early')
  await sql(
    url,
    `DO $$ DECLARE seat_row tid := (SELECT ctid FROM joinery.seats); tenant_row tid := (SELECT ctid FROM joinery.tenants);
    BEGIN SET enable_seqscan = off; FOR i IN 1..10000 LOOP
      UPDATE joinery.seats SET commits = commits + 1 WHERE ctid = seat_row RETURNING ctid INTO seat_row;
      UPDATE joinery.tenants SET last_position = last_position + 1 WHERE ctid = tenant_row RETURNING ctid INTO tenant_row;
    END LOOP; END $$; ANALYZE joinery.seats, joinery.tenants`,
  )
  const late = await pagesPerCommit('late')
  expect(late).toBeLessThan(2 * early)
})
