/** Invitations: a link that lets somebody into a document, for as long and as often as it says. */
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { inProcess } from './harness.ts'
import { type PeopleServer, startPeople } from './people.ts'

const DOCUMENT = 'docs/plan'

async function withPlan(): Promise<PeopleServer> {
  const at = await startPeople()
  expect((await at.call('ann', 'PUT', DOCUMENT, { type: 'lww', value: 'secret' })).status).toBe(201)
  return at
}

async function invite(
  { call }: PeopleServer,
  request: object = { role: 'writer' },
): Promise<{ id: string; token: string }> {
  const { status, json } = await call('ann', 'POST', `${DOCUMENT}/invitations`, request)
  expect(status).toBe(201)
  return { id: json.invitation.id, token: json.token }
}

const accept = ({ call }: PeopleServer, who: string, invitation: string, document = DOCUMENT) =>
  call(who, 'POST', `${document}/access`, { invitation })

const refused = { status: 403, json: { code: 'PERMISSION_DENIED', title: 'The invitation cannot be used' } }

test('whoever has the token gets the role, once', async () => {
  const at = await withPlan()
  const { token } = await invite(at)
  expect((await at.call('ben', 'GET', DOCUMENT)).status).toBe(403)
  expect(await accept(at, 'ben', `${token}x`)).toMatchObject(refused)
  expect(await accept(at, 'ben', token)).toMatchObject({ status: 200, json: { who: 'user:ben', role: 'writer' } })
  expect((await at.call('ben', 'PUT', DOCUMENT, { type: 'lww', value: 'shared' })).status).toBe(200)
  expect(await accept(at, 'cleo', token)).toMatchObject(refused)
  const { json } = await at.call('ann', 'GET', `${DOCUMENT}/access`)
  expect(json.grants).toEqual([
    { who: 'user:ann', role: 'owner' },
    { who: 'user:ben', role: 'writer' },
  ])
  inProcess(() => expect(at.logged.join('')).not.toContain(token))
})

test('of many who come at the same time, as many as invited get in', async () => {
  const at = await withPlan()
  const { token } = await invite(at, { role: 'reader', uses: 3 })
  const answers = await Promise.all(Array.from({ length: 8 }, (_, i) => accept(at, `guest${i}`, token)))
  expect(answers.map(({ status }) => status).sort()).toEqual([200, 200, 200, 403, 403, 403, 403, 403])
})

test('a stronger role stays, and uses nothing up', async () => {
  const at = await withPlan()
  const { token } = await invite(at, { role: 'reader' })
  expect(await accept(at, 'ann', token)).toMatchObject({ status: 200, json: { role: 'owner' } })
  expect(await accept(at, 'ben', token)).toMatchObject({ status: 200, json: { role: 'reader' } })
})

test.each(['none', 'reader'])('a role that an owner lowers to %s returns only with a new invitation', async (role) => {
  const at = await withPlan()
  const links = [await invite(at, { role: 'writer', uses: 5 }), await invite(at)]
  for (const { token } of links) expect((await accept(at, 'ben', token)).status).toBe(200)
  const path = `${DOCUMENT}/access/user:ben`
  await (role === 'none' ? at.call('ann', 'DELETE', path) : at.call('ann', 'PUT', path, { role }))
  for (const { token } of links) expect(await accept(at, 'ben', token)).toMatchObject(refused)
  expect((await at.call('ann', 'GET', `${DOCUMENT}/invitations`)).json.invitations[0]).not.toHaveProperty('barred')
  expect((await accept(at, 'cleo', links[0]!.token)).status).toBe(200)
  expect(await accept(at, 'ben', (await invite(at)).token)).toMatchObject({ json: { role: 'writer' } })
})

test('somebody who has left can return with the same link', async () => {
  const at = await withPlan()
  const { token } = await invite(at, { role: 'writer', uses: 2 })
  await accept(at, 'ben', token)
  expect((await at.call('ben', 'DELETE', `${DOCUMENT}/access/user:ben`)).status).toBe(200)
  expect((await accept(at, 'ben', token)).status).toBe(200)
})

test('ends with its time, or when it is taken back', async () => {
  const at = await withPlan()
  const short = await invite(at, { role: 'reader', expiresIn: 1 })
  await expect.poll(async () => (await at.call('ann', 'GET', `${DOCUMENT}/invitations`)).json.invitations).toEqual([])
  expect(await accept(at, 'ben', short.token)).toMatchObject(refused)
  const long = await invite(at)
  expect((await at.call('ann', 'DELETE', `${DOCUMENT}/invitations?id=${long.id}`)).status).toBe(200)
  expect(await accept(at, 'ben', long.token)).toMatchObject(refused)
})

test('only owners invite, and nobody learns whether a document is there', async () => {
  const at = await withPlan()
  const { token } = await invite(at)
  await accept(at, 'ben', token)
  const { status, json } = await at.call('ben', 'POST', `${DOCUMENT}/invitations`, { role: 'reader' })
  expect([status, json.detail]).toEqual([403, 'this needs the role owner, and you are writer'])
  const [known, unknown] = [await accept(at, 'cleo', 'x'), await accept(at, 'cleo', 'x', 'docs/none')]
  expect(unknown).toMatchObject(refused)
  expect(unknown.json.detail).toBe(known.json.detail)
  expect((await accept(at, 'backend', token)).json.detail).toBe('only a signed-in user can accept an invitation')
})

test('is kept in the store, also where the tenant itself invites and the document grants nothing yet', async () => {
  const medium = memoryMedium()
  const store = memoryStore({ medium })
  const first = await startPeople({ store })
  await first.call('backend', 'PUT', DOCUMENT, { type: 'lww', value: 'secret' })
  const { json } = await first.call('backend', 'POST', `${DOCUMENT}/invitations`, { role: 'writer' })
  await first.sync.close()
  await store.close()
  const again = await startPeople({ store: memoryStore({ medium }) })
  expect(await accept(again, 'ben', json.token)).toMatchObject({ status: 200, json: { role: 'writer' } })
})

test('a repeated acceptance is answered, and does not bring back a role that has ended', async () => {
  const at = await withPlan()
  const { token } = await invite(at, { role: 'writer', uses: 2 })
  const repeat = () => at.call('ben', 'POST', `${DOCUMENT}/access`, { invitation: token }, { 'Idempotency-Key': 'k' })
  const { status, json } = await repeat()
  expect(await repeat()).toMatchObject({ status, json })
  await at.call('ann', 'DELETE', `${DOCUMENT}/access/user:ben`)
  expect(await repeat()).toMatchObject({ status, json })
  expect((await at.call('ben', 'GET', DOCUMENT)).status).toBe(403)
  expect((await accept(at, 'cleo', token)).status).toBe(200)
})

test('a leaked token is enough to take its invitation back', async () => {
  const at = await withPlan()
  const { token } = await invite(at)
  await at.call('ann', 'DELETE', `${DOCUMENT}/invitations?id=${token}`)
  expect(await accept(at, 'ben', token)).toMatchObject(refused)
  expect(JSON.stringify((await at.call('ann', 'GET', `${DOCUMENT}/ops`)).json)).not.toContain(token)
})

test('a grant that changed nothing is not executed again under its key', async () => {
  const at = await withPlan()
  const path = `${DOCUMENT}/access/user:ben`
  const grant = (headers = {}) => at.call('ann', 'PUT', path, { role: 'writer' }, headers)
  await grant()
  const { json } = await grant({ 'Idempotency-Key': 'k' })
  await at.call('ann', 'DELETE', path)
  expect((await grant({ 'Idempotency-Key': 'k' })).json).toEqual(json)
  expect((await at.call('ben', 'GET', DOCUMENT)).status).toBe(403)
})

test('a removal that changed nothing is not executed again under its key', async () => {
  const at = await withPlan()
  const path = `${DOCUMENT}/access/user:ben`
  const remove = () => at.call('ann', 'DELETE', path, undefined, { 'Idempotency-Key': 'k' })
  const { json } = await remove()
  await at.call('ann', 'PUT', path, { role: 'writer' })
  expect((await remove()).json).toEqual(json)
  expect((await at.call('ben', 'GET', DOCUMENT)).status).toBe(200)
})

test('somebody who has left a document gets the first response again, and nobody else does', async () => {
  const at = await withPlan()
  const path = `${DOCUMENT}/access/user:ben`
  await at.call('ann', 'PUT', path, { role: 'writer' })
  const leave = (who: string) => at.call(who, 'DELETE', path, undefined, { 'Idempotency-Key': 'k' })
  const [first, second] = await Promise.all([leave('ben'), leave('ben')])
  expect(first.status).toBe(200)
  expect(second.json).toEqual(first.json)
  expect((await leave('ben')).json).toEqual(first.json)
  expect((await leave('cat')).status).toBe(403)
})
