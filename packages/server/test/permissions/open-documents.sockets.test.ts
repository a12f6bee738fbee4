/** Documents that 0.4.0 or an earlier release stored without grants. */
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, test } from 'vitest'
import { type PeopleServer, startPeople } from '../live/people.ts'

const put = (at: PeopleServer, who: string, id: string) => at.call(who, 'PUT', `docs/${id}`, { type: 'lww', value: 1 })
const statusOf = async (at: PeopleServer, who: string, id: string) => (await at.call(who, 'GET', `docs/${id}`)).status

async function removeGrants(store: Store, tenant: string, id: string): Promise<void> {
  const { key, version: expectedVersion, incarnation, ...head } = (await store.head({ tenant, id }))!
  const attributes = JSON.stringify({ ...JSON.parse(head.attributes), access: undefined })
  await store.commit({ key, expectedVersion, incarnation, kind: 'append', attributes, entries: [] })
}

async function earlierStore(): Promise<Store> {
  const store = memoryStore()
  const at = await startPeople({ store })
  await at.call('ruled:backend', 'PUT', 'access/rules', { documents: '*', who: 'user:ann', role: 'reader' })
  await Promise.all([put(at, 'backend', 'open'), put(at, 'ann', 'private'), put(at, 'ruled:backend', 'plan')])
  await at.sync.close()
  await removeGrants(store, 'acme', 'open')
  await removeGrants(store, 'ruled', 'plan')
  await store.setValue('own/grants-format', undefined)
  return store
}

test('an open document stays open by a grant, at the same version, and no other opens', async () => {
  const at = await startPeople({ store: await earlierStore() })
  const { json } = await at.call('cy', 'GET', 'docs/open/access')
  expect(json).toMatchObject({ version: 1, grants: [{ who: '*', role: 'owner' }] })
  expect(await statusOf(at, 'cy', 'private')).toBe(403)
  expect([await statusOf(at, 'ruled:ann', 'plan'), await statusOf(at, 'ruled:cy', 'plan')]).toEqual([200, 403])
})

test('a second conversion, as after a restore, opens nothing that was closed or created since', async () => {
  const store = await earlierStore()
  const first = await startPeople({ store })
  await first.call('ann', 'PUT', 'docs/open/access/user:ann', { role: 'owner' })
  await first.call('ann', 'DELETE', 'docs/open/access/*')
  await put(first, 'backend', 'new')
  await first.sync.close()
  await store.setValue('own/grants-format', undefined)
  const second = await startPeople({ store })
  expect([await statusOf(second, 'cy', 'open'), await statusOf(second, 'cy', 'new')]).toEqual([403, 403])
})
