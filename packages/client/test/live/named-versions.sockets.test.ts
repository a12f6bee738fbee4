/** Named versions, as an application and a back end use them. */
import { deleteVersion, listVersions, nameVersion, readVersion } from '@joinery/client'
import { defineSchema, text } from '@joinery/core'
import { expect, onTestFinished, test } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { startTeam } from '../../../server/test/live/team.ts'
import { startProxy } from '../support/proxy.ts'

const schema = defineSchema({ body: text() })

test('a named version has the edits that were not yet saved, and outlives the history', async () => {
  const at = await startPeople()
  const doc = at.client('ann').open('plan', schema)
  await doc.loaded
  expect(await listVersions(doc)).toEqual([])
  doc.change(({ body }) => body.insert(0, 'Draft'))
  const named = await nameVersion(doc, 'Approved')
  expect(named).toMatchObject({ version: 1, name: 'Approved', namedBy: { who: 'user:ann', node: 'ann' } })
  expect(Math.abs(named.storedAtMs - Date.now())).toBeLessThan(60_000)
  doc.change(({ body }) => body.insert(5, ' two'))
  await doc.saved()
  await at.sync.service.compact({ scope: {}, keepVersions: 0 })
  expect(await listVersions(doc)).toEqual([named])
  expect(await readVersion(doc, 1)).toEqual({ body: 'Draft' })
  expect((await at.call('ann', 'POST', 'docs/plan/restore', { version: 1 })).status).toBe(200)
  await expect.poll(() => doc.toJSON()).toEqual({ body: 'Draft' })
  await deleteVersion(doc, 1)
  await expect(readVersion(doc, 1)).rejects.toMatchObject({ problem: { code: 'VERSION_GONE' } })
})

test('readers see them, writers change them, and the policy is asked', async () => {
  const at = await startPeople({
    policy: ({ action, principal }) => action !== 'write' || principal.node !== 'dan' || 'no',
  })
  await at.call('ann', 'PUT', 'docs/plan', { type: 'text', value: 'Draft' })
  for (const [who, role] of Object.entries({ ann: 'owner', ben: 'commenter', dan: 'writer' })) {
    await at.call('ann', 'PUT', `docs/plan/access/user:${who}`, { role })
  }
  await at.call('ann', 'POST', 'docs/plan/versions', { name: 'First', version: 1 })
  await at.sync.service.compact({ scope: {}, keepVersions: 0 })
  const statuses = async (who: string) => [
    (await at.call(who, 'GET', 'docs/plan/versions')).status,
    (await at.call(who, 'GET', 'docs/plan?version=1')).status,
    (await at.call(who, 'POST', 'docs/plan/versions', { name: 'Mine' })).status,
    (await at.call(who, 'DELETE', 'docs/plan/versions?version=1')).status,
  ]
  expect(await statuses('eve')).toEqual([403, 403, 403, 403])
  expect(await statuses('other:ann')).toEqual([404, 404, 404, 404])
  expect(await statuses('ben')).toEqual([200, 200, 403, 403])
  expect(await statuses('dan')).toEqual([200, 200, 403, 403])
  expect(await statuses('ann')).toEqual([200, 200, 200, 200])
  expect((await at.call('ann', 'GET', 'docs')).json.documents).toHaveLength(1)
  const description = await (await fetch(`${at.url}/openapi.json`)).json()
  expect(description).toHaveProperty(['paths', '/v1/docs/{docID}/versions', 'delete'])
})

test('naming the latest version is refused while offline', async () => {
  const at = await startPeople()
  const doc = at.client('ann').open('plan', schema)
  await doc.loaded
  await at.sync.close()
  await expect.poll(() => doc.status.connection).toBe('offline')
  doc.change(({ body }) => body.insert(0, 'Draft'))
  await expect(nameVersion(doc, 'Approved')).rejects.toMatchObject({ code: 'CLIENT_OFFLINE' })
})

test('naming the latest version is refused if the connection drops before the edits are saved', async () => {
  const at = await startPeople()
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const doc = at.client('ann', { url: line.url }).open('plan', schema)
  await doc.loaded
  line.cut()
  doc.change(({ body }) => body.insert(0, 'Draft'))
  expect(doc.status.connection).toBe('live')
  await expect(nameVersion(doc, 'Approved')).rejects.toMatchObject({ code: 'CLIENT_OFFLINE' })
})

test("a colleague's name is only replaced on request", async () => {
  const at = await startTeam()
  const ann = at.client('ann').open('plan', schema)
  await ann.loaded
  ann.change(({ body }) => body.insert(0, 'one'))
  await nameVersion(ann, 'Draft')
  await nameVersion(ann, 'Approved')
  const ben = at.client('ben').open('plan', schema)
  await ben.loaded
  const problem = { code: 'PRECONDITION_FAILED', detail: expect.stringContaining('"Approved"') }
  for (const options of [{}, { version: 1 }]) {
    await expect(nameVersion(ben, 'Sent', options)).rejects.toMatchObject({ code: 'CLIENT_REFUSED', problem })
  }
  await nameVersion(ben, 'Approved')
  expect(await listVersions(ben)).toMatchObject([{ name: 'Approved', namedBy: { who: 'user:ann' } }])
  await nameVersion(ben, 'Sent', { replace: true })
  expect(await listVersions(ann)).toMatchObject([{ name: 'Sent', namedBy: { who: 'user:ben' } }])
})

test('a full quota is a refusal, not a lost connection', async () => {
  const at = await startPeople()
  const doc = at.client('ann').open('plan', schema)
  await doc.loaded
  doc.change(({ body }) => body.insert(0, 'Draft'))
  await doc.saved()
  await at.sync.tenantLimits.set({ settings: { bytes: 1 } })
  const refusal = { code: 'CLIENT_REFUSED', problem: { code: 'QUOTA_EXCEEDED' } }
  await expect(nameVersion(doc, 'First')).rejects.toMatchObject(refusal)
})
