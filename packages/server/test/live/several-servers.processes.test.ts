/**
 * Two servers on one PostgreSQL: what is shared, and who is signed out, through one of them is known to clients of the
 * other.
 */
import { type SharedDocuments, sharedDocuments } from '@joinery/client'
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { identityOf, type PeopleServer, startPeople } from './people.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

async function start(onAsked = () => {}): Promise<PeopleServer> {
  const store = await postgresStore({ url: postgres.url })
  onTestFinished(() => store.close())
  return startPeople({
    store,
    authenticate(_, { key = '' }) {
      onAsked()
      return identityOf(key)
    },
  })
}

const shown = ({ list }: SharedDocuments) => list.map(({ id, role }) => `${id} ${role}`)

test('the list of shared documents follows grants, rules and deletions', async () => {
  const [here, there] = [await start(), await start()]
  await here.call('backend', 'PUT', 'access/rules', { documents: 'plan', who: 'user:anna', role: 'owner' })
  await here.call('anna', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  const shared = sharedDocuments(there.client('ben'))
  await expect.poll(() => shared.isLive).toBe(true)
  expect(shown(shared)).toEqual([])
  await here.call('anna', 'PUT', 'docs/plan/access/user:ben', { role: 'reader' })
  await expect.poll(() => shown(shared)).toEqual(['plan reader'])
  await here.call('backend', 'PUT', 'access/rules', { documents: 'p*', who: 'user:ben', role: 'writer' })
  await expect.poll(() => shown(shared)).toEqual(['plan writer'])
  await here.call('anna', 'DELETE', 'docs/plan')
  await expect.poll(() => shown(shared)).toEqual([])
})

test('a sign-out ends sessions', async () => {
  let asked = 0
  const [here, there] = [
    await start(),
    await start(() => {
      asked += 1
    }),
  ]
  const client = there.client('ben')
  await expect.poll(() => client.status.online).toBe(true)
  const before = asked
  expect((await here.call('backend', 'DELETE', 'people/user%3Aben/tokens')).status).toBe(200)
  // The application decides whether he is still signed in.
  await expect.poll(() => asked).toBe(before + 1)
})
