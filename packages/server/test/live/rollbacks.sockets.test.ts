/** A disk snapshot sets a store back without changing its id, and a client's version shows it. */
import { defineSchema, openChange, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { startPeople } from './people.ts'

const KEY = { tenant: 'acme', id: 'plan' }
const schema = defineSchema({ body: text() })
const ops = [{ path: ['body'], of: 'text', type: 'insert', index: 0, text: 'x' }]

async function started(store = memoryStore()) {
  const at = await startPeople({ store })
  await at.call('ann', 'POST', 'docs/plan/ops', { type: 'doc', ops })
  await at.call('ann', 'PUT', 'docs/plan/access/user:eve', { role: 'reader' })
  const { storeId } = at.sync.service
  /** Names a version that the store does not have. */
  const show = (who: string) => at.call(who, 'GET', `docs/plan/ops?since=99&storeId=${at.sync.service.storeId}`)
  return { ...at, store, storeId, show, renewed: () => expect.poll(() => at.sync.service.storeId).not.toBe(storeId) }
}

test('a later version in a request voids all earlier versions, also after a restart', async () => {
  const { call, storeId, store, sync, renewed } = await started()
  const write = (since: number) => call('ann', 'POST', 'docs/plan/ops', { type: 'doc', since, storeId, ops })
  expect((await write(99)).json.code).toBe('SINCE_UNKNOWN')
  await renewed()
  expect((await write(1)).json.code).toBe('STORE_MISMATCH')
  expect((await call('backend', 'GET', `ops?since=1&storeId=${storeId}`)).status).toBe(409)
  await call('ann', 'POST', 'docs/plan/ops', { type: 'doc', ops })
  await sync.close()
  const again = await startPeople({ store })
  expect(again.sync.service.storeId).toBe(sync.service.storeId)
  await again.call('ann', 'POST', 'docs/plan/ops', { type: 'doc', ops })
  const log = await store.log(KEY, { after: 0, limit: 10 })
  const [first, , renewedActor, last] = log.map(({ change }) => openChange(change).header.actor)
  expect([renewedActor === first, renewedActor === last]).toEqual([false, true])
})

test('a device with a later version gives the store a new id, and brings the lost change back', async () => {
  const at = await started()
  const snapshot = { head: await at.store.head(KEY), log: await at.store.log(KEY, { after: 0, limit: 10 }) }
  const medium = memoryMedium()
  const before = at.client('ann', { storage: memoryStore({ medium }) })
  const doc = before.open('plan', schema)
  await doc.loaded
  await at.call('ann', 'POST', 'docs/plan/ops', { type: 'doc', ops })
  await expect.poll(() => doc.toJSON()).toEqual({ body: 'xx' })
  await before.close()
  await at.sync.close()
  await at.store.importDocument({ head: snapshot.head!, log: snapshot.log }, { arrival: 'kept', replaces: true })
  const after = await startPeople({ store: at.store })
  expect(after.sync.service.storeId).toBe(at.storeId)
  after.client('ann', { storage: memoryStore({ medium }) }).open('plan', schema)
  await expect.poll(() => after.sync.service.storeId).not.toBe(at.storeId)
  await expect.poll(async () => (await after.call('ann', 'GET', 'docs/plan')).json.value).toEqual({ body: 'xx' })
})

test('a reader is not believed, a writer only once, and neither changes any access', async () => {
  const { call, show, client, sync, storeId, renewed, logged } = await started()
  const { token } = (await call('ann', 'POST', 'docs/plan/invitations', { role: 'reader' })).json
  const doc = client('ann').open('plan', schema)
  await doc.loaded
  for (const who of ['eve', 'stranger']) await show(who)
  expect((await call('ann', 'GET', 'docs/plan')).json.storeId).toBe(storeId)
  await show('ann')
  await renewed()
  const renewedId = sync.service.storeId
  await show('ann')
  doc.change((root) => root.body.insert(0, 'y'))
  await doc.saved()
  expect((await call('eve', 'GET', 'docs/plan')).json).toMatchObject({ storeId: renewedId, value: { body: 'yx' } })
  expect((await call('cleo', 'POST', 'docs/plan/access', { invitation: token })).status).toBe(200)
  expect(logged.filter((line) => line.includes('a client has version 99'))).toHaveLength(1)
})
