/** Locks of documents: granted in order, and never waited for without end. */
import type { Store, StoreEvent } from '@joinery/sync'
import { startPostgres } from '@joinery/test-servers'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import type { PostgresLimits } from '../src/postgres/limits.ts'
import { postgresStore } from '../src/postgres.ts'
import { sql } from './postgres-helpers.ts'
import { doc } from './store-helpers.ts'

const server = await startPostgres()
afterAll(() => server.remove())
const { url } = server
const stores: Store[] = []
afterEach(async () => {
  for (const store of stores.splice(0)) await store.close()
})

/** Only the tests of timeouts may reach one. */
const patient = { turnWaitMsMax: 60_000 }

async function owners(count: number, limits: Partial<PostgresLimits> = patient): Promise<Store[]> {
  const opened = []
  for (let i = 0; i < count; i += 1) opened.push(await postgresStore({ url, limits }))
  stores.push(...opened)
  return opened
}

/** So many owners wait for a lock that another one has. */
async function waiting(count: number): Promise<void> {
  const text = "SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"
  await vi.waitFor(async () => expect(await sql(url, text)).toHaveLength(count), { timeout: patienceMs })
}

test('locks are granted to one owner after the other, in the order of asking', async () => {
  const [a, b, c] = await owners(3)
  const order: string[] = []
  const end = await a!.turn!(doc)
  const second = b!.turn!(doc).then((endSecond) => {
    order.push('b')
    endSecond()
  })
  await waiting(1)
  const third = c!.turn!(doc).then((endThird) => {
    order.push('c')
    endThird()
  })
  await waiting(2)
  // Another document is another matter.
  const other = await b!.turn!({ ...doc, id: 'another' })
  other()
  order.push('a ends')
  end()
  await Promise.all([second, third])
  expect(order).toEqual(['a ends', 'b', 'c'])
})

test('a lock ends with the connection of its owner', async () => {
  const [a, b] = await owners(2)
  const lost = await a!.turn!(doc)
  const next = b!.turn!(doc)
  await waiting(1)
  const holder =
    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE '%pg_advisory_lock%' AND state = 'idle'"
  expect(await sql(url, holder)).toHaveLength(1)
  const end = await next
  for (const each of [lost, end]) each()
})

test('owners go on without a lock when its holder hangs, or without a connection for it', async () => {
  const hasty = { turnWaitMsMax: 50, turnConnectionsMax: 1 }
  const [a, b, c] = await owners(3, hasty)
  const ends = [await a!.turn!(doc), await b!.turn!(doc)]
  ends.push(await c!.turn!({ ...doc, id: 'first' }), await c!.turn!({ ...doc, id: 'second' }))
  for (const end of ends) end()
})

test('an owner that cannot win a race notifies the others', async () => {
  const [a, b] = await owners(2)
  const heard: StoreEvent[] = []
  b!.watch!((event) => heard.push(event))
  const end = await a!.turn!(doc, true)
  end()
  await vi.waitFor(() => expect(heard).toEqual([{ type: 'commit', key: doc, version: 0 }]), { timeout: patienceMs })
})
