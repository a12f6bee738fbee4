// Release test: starts PostgreSQL for one scenario.
/** Two servers on one PostgreSQL: one of them sends, and the other one goes on when that has stopped. */
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { type PeopleServer, startPeople } from '../live/people.ts'
import { startReceiver } from './receiver.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

async function start(): Promise<PeopleServer> {
  const store = await postgresStore({ url: postgres.url })
  onTestFinished(() => store.close())
  return startPeople({ store, privateWebhooks: true })
}

test('each change is sent once, whichever server it came through', async () => {
  const [here, there] = [await start(), await start()]
  const receiver = await startReceiver()
  const { json } = await there.call('backend', 'POST', 'webhooks', { url: receiver.url })
  receiver.secret = json.secret
  const put = (at: PeopleServer, id: string) => at.call('backend', 'PUT', `docs/${id}`, { type: 'lww', value: 1 })
  const documents = () => receiver.accepted.map(({ document }) => document).sort()
  await put(here, 'a')
  await put(there, 'b')
  await expect.poll(documents).toEqual(['a', 'b'])
  // One of the two does not send, and has to pass this on.
  for (const at of [here, there]) {
    receiver.accepted.length = 0
    await at.call('backend', 'POST', `webhooks/replay?id=${json.id}&since=2000-01-01T00:00:00Z`)
    await expect.poll(documents).toEqual(['a', 'b'])
  }
  await here.sync.close()
  await put(there, 'c')
  await expect.poll(documents).toEqual(['a', 'b', 'c'])
  expect(receiver.forged).toEqual([])
})
