/** A person is erased through one server while typing through another. */
import { defineSchema, list } from '@joinery/core'
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { identityOf } from '../live/people.ts'
import { startTeam } from '../live/team.ts'

let postgres: Database

beforeAll(async () => {
  postgres = await createDatabase()
})

afterAll(() => postgres.remove())

test('an erasure includes what another server stores until it learns of it', async () => {
  const signedIn = new Set(['backend', 'ann'])
  const start = async () => {
    const store = await postgresStore({ url: postgres.url })
    onTestFinished(() => store.close())
    return startTeam({ store, authenticate: (_, { key = '' }) => signedIn.has(key) && identityOf(key) })
  }
  const [one, other] = [await start(), await start()]
  await other.call('backend', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  const client = other.client('ann')
  const plan = client.open('plan', defineSchema({ items: list<string>() }))
  await plan.loaded
  const type = () => plan.change(({ items }) => items.push('milk'))
  type()
  await plan.saved()
  const typing = setInterval(type, 20)
  onTestFinished(() => clearInterval(typing))
  signedIn.delete('ann')
  const erased = await one.call('backend', 'DELETE', 'people/user:ann')
  expect(erased).toMatchObject({ status: 200, json: { erased: { histories: 1 } } })
  await expect.poll(() => client.status.online).toBe(false)
  for (const at of [one, other]) expect((await at.call('backend', 'GET', 'people/user:ann')).json.documents).toEqual([])
})
