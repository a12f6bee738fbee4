/** What an erasure leaves in the files of the store, and for webhooks. */
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, test } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startPeople } from '../live/people.ts'
import { startTeam } from '../live/team.ts'

test.each<[Store['scrub'], string]>([
  [undefined, 'VACUUM FULL'],
  [async () => 'a file of the store', 'a file of the store'],
  [() => Promise.reject(new Error('no space')), 'repeat the erasure'],
])('the receipt says what the files of the store still contain (%#)', async (scrub, remains) => {
  const { call } = await startPeople({ store: Object.assign(memoryStore(), { scrub }) })
  expect((await call('backend', 'DELETE', 'people/user:ben')).json.remains.at(-1)).toContain(remains)
})

test('webhooks still find the latest version of a document whose history was erased', async () => {
  const store = memoryStore()
  const { call } = await startTeam({ store, privateWebhooks: true })
  await call('backend', 'POST', 'webhooks', { url: closedUrl, documents: 'none' })
  await call('backend', 'PUT', 'docs/plan', { type: 'lww', value: 0 })
  await call('ben', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  await call('backend', 'DELETE', 'people/user:ben')
  const { version } = (await call('ann', 'GET', 'docs/plan')).json
  const entries = await store.tenantLog('acme', { after: 1, limit: 10 })
  expect(entries).toMatchObject([{ key: { id: 'plan' }, version, attributes: expect.not.stringContaining('user:ben') }])
})
