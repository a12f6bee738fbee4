// Release test: measures a rate under load for seconds.
/** Two servers on one PostgreSQL keep a tenant within its limits together. */
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { type PeopleServer, startPeople } from './people.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

async function start(): Promise<PeopleServer> {
  const store = await postgresStore({ url: postgres.url })
  onTestFinished(() => store.close())
  return startPeople({ store })
}

const put = async (at: PeopleServer, id: string, value: unknown = 1, who = 'backend'): Promise<number> =>
  (await at.call(who, 'PUT', `docs/${id}`, { type: 'lww', value })).status

test('documents, bytes and connections count over both, and a new limit holds on both at once', async () => {
  const [here, there] = [await start(), await start()]
  await here.sync.tenantLimits.set({ tenant: 'acme', settings: { documents: 3 } })
  expect(await put(there, 'a')).toBe(201)
  expect(await put(here, 'b')).toBe(201)
  expect(await put(there, 'c')).toBe(201)
  expect(await put(here, 'd')).toBe(429)
  expect(await put(there, 'd')).toBe(429)
  await there.sync.tenantLimits.set({ tenant: 'acme', settings: { documents: 'default', bytes: 10_000 } })
  await expect.poll(() => put(here, 'd', 'x'.repeat(6_000)), { interval: 20 }).toBe(201)
  // The other server may measure a moment later.
  await expect.poll(() => put(there, 'e', 'x'.repeat(6_000))).toBe(429)
  for (const id of ['d', 'e']) await there.call('backend', 'DELETE', `docs/${id}`)
  await expect.poll(() => put(here, 'e', 'x'.repeat(6_000))).toBe(201)

  await here.sync.tenantLimits.set({ tenant: 'acme', settings: { connections: 2 } })
  const clients = [here.client('anna'), there.client('ben')]
  for (const client of clients) await expect.poll(() => client.status.online).toBe(true)
  await expect.poll(async () => (await here.sync.tenantLimits.show('acme')).used).toMatchObject({ connections: 2 })
  const third = here.client('cleo')
  await expect.poll(() => third.status.lastError?.message).toContain('connections')
  const used = async (): Promise<object> => (await there.sync.tenantLimits.show('acme')).used
  await expect.poll(used).toMatchObject({ documents: 4, connections: 2 })
  await clients[1]?.close()
  await expect.poll(() => third.status.online).toBe(true)
})

test('a rate is shared', async () => {
  const [here, there] = [await start(), await start()]
  await here.sync.tenantLimits.set({ tenant: 'busy', settings: { operationsPerSecond: 40 } })
  const storedInThreeSeconds = async (): Promise<number> => {
    const end = Date.now() + 3_000
    let stored = 0
    const write = async (at: PeopleServer, id: string): Promise<void> => {
      while (Date.now() < end) if ((await put(at, id, 1, 'busy:backend')) < 300) stored += 1
    }
    await Promise.all([write(here, 'here'), write(there, 'there')])
    return stored
  }
  // Until the servers have heard of each other, each stores 120. A busy machine may store fewer than it is allowed to.
  await expect.poll(storedInThreeSeconds).toSatisfy((stored: number) => stored > 60 && stored < 180)
})
