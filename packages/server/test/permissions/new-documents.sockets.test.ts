/** The option `newDocuments`, for applications in which everybody creates documents of their own. */
import { defineSchema, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { type PeopleServer, startPeople } from '../live/people.ts'

const schema = defineSchema({ title: text() })
const ANN_OWNS = [{ who: 'user:ann', role: 'owner' }]

async function createLive(at: PeopleServer, who: string): Promise<void> {
  const doc = at.client(who).open('plan', schema)
  await doc.ready
  doc.change(({ title }) => title.set('Salaries'))
  await doc.saved()
}

const createOverHttp = (at: PeopleServer, who: string) => at.call(who, 'PUT', 'docs/plan', { type: 'lww', value: 1 })
const statusFor = async (at: PeopleServer, who: string) => (await at.call(who, 'GET', 'docs/plan')).status

test.each([createLive, createOverHttp])('a private document belongs to its creator: %o', async (create) => {
  const at = await startPeople({ newDocuments: 'private' })
  await create(at, 'ann')
  expect((await at.call('backend', 'GET', 'docs/plan/access')).json.grants).toMatchObject(ANN_OWNS)
  expect([await statusFor(at, 'ann'), await statusFor(at, 'cy')]).toEqual([200, 403])
  expect((await at.call('cy', 'PUT', 'docs/plan/access/user:cy', { role: 'owner' })).status).toBe(403)
  await at.call('ann', 'PUT', 'docs/plan/access/user:cy', { role: 'reader' })
  expect(await statusFor(at, 'cy')).toBe(200)
})

test.each(['ann', 'backend'])('somebody who had opened the id does not receive what %s creates', async (who) => {
  const at = await startPeople({ newDocuments: 'private' })
  const waiting = at.client('cy').open('plan', schema)
  await waiting.loaded
  await createLive(at, who)
  await expect.poll(() => waiting.access.role).toBe('none')
  expect(`${waiting.root.title}`).toBe('')
})

test.each([createLive, createOverHttp])('what a back end creates is closed until it is shared: %o', async (create) => {
  const at = await startPeople({ newDocuments: 'private' })
  await create(at, 'backend')
  expect([await statusFor(at, 'backend'), await statusFor(at, 'ann')]).toEqual([200, 403])
  expect((await at.call('cy', 'PUT', 'docs/plan/access/user:cy', { role: 'owner' })).status).toBe(403)
  await at.call('backend', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  expect((await at.call('ann', 'GET', 'docs/plan/access')).json.grants).toEqual(ANN_OWNS)
  expect(await statusFor(at, 'cy')).toBe(403)
})

test('rules apply to what a back end creates', async () => {
  const at = await startPeople({ newDocuments: 'private' })
  await createLive(at, 'backend')
  await at.call('backend', 'PUT', 'access/rules', { documents: 'plan', who: 'user:ann', role: 'reader' })
  expect([await statusFor(at, 'ann'), await statusFor(at, 'cy')]).toEqual([200, 403])
})

test.each([
  [undefined, 'ann'],
  ['open', 'ann'],
  ['open', 'backend'],
] as const)('with newDocuments %s, a document that %s creates is open', async (newDocuments, who) => {
  const at = await startPeople({ newDocuments })
  await createLive(at, who)
  expect(await statusFor(at, 'cy')).toBe(200)
})

test('an unknown value is refused', async () => {
  await expect(startPeople({ newDocuments: 'closed' as never })).rejects.toThrow('must be open or private')
})
