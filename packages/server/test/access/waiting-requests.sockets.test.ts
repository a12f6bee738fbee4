/** A request that waits, for its body or the policy, while its credential is revoked. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { request } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { startConsole } from '../console/console-server.ts'
import { identityOf, type PeopleServer, startPeople } from '../live/people.ts'

const original = { type: 'lww', value: 'original' }
const late = JSON.stringify({ type: 'lww', value: 'late' })

/** Sends the beginning of a body. Returns a function that sends the rest and returns the status. */
async function begin({ url }: { url: string }, key: string, path: string, body: string) {
  const headers = {
    'X-Tenant-ID': 'acme',
    'X-Node-ID': 'slow',
    'X-API-Key': key,
    'Content-Type': 'application/json',
    'Content-Length': body.length,
    Expect: '100-continue',
  }
  const sending = request(`${url}/v1/${path}`, { method: 'PUT', agent: false, headers })
  const answered = once(sending, 'response')
  await once(sending, 'continue')
  sending.write(body.slice(0, 5))
  return async () => {
    sending.end(body.slice(5))
    const [answer] = await answered
    return answer.resume().statusCode
  }
}

test.each([
  ['signed out', 'people/user:ann/tokens'],
  ['erased', 'people/user:ann'],
])('a write, a grant and an upload are refused if the person is %s while they arrive', async (_, revocation) => {
  const at = await startPeople({ files: 'memory:' })
  for (const id of ['plan', 'private']) await at.call('backend', 'PUT', `docs/${id}`, original)
  await at.call('backend', 'PUT', 'docs/plan/access/*', { role: 'writer' })
  for (const who of ['ann', 'cy']) await at.call('backend', 'PUT', `docs/private/access/user:${who}`, { role: 'owner' })
  const file = `docs/plan/files/${createHash('sha256').update(late).digest('hex')}`
  const ofAnn = [
    await begin(at, 'ann', 'docs/plan', late),
    await begin(at, 'ann', 'docs/private/access/user:zed', '{"role":"owner"}'),
    await begin(at, 'ann', file, late),
  ]
  const ofBen = await begin(at, 'ben', 'docs/other', late)
  expect((await at.call('backend', 'GET', 'docs/plan')).status).toBe(200)
  expect((await at.call('backend', 'DELETE', revocation)).status).toBe(200)
  expect(await Promise.all([...ofAnn, ofBen].map((finish) => finish()))).toEqual([401, 401, 401, 201])
  expect((await at.call('backend', 'GET', 'docs/plan')).json.value).toBe('original')
  expect((await at.call('zed', 'GET', 'docs/private')).status).toBe(403)
  expect((await at.call('backend', 'GET', file)).status).toBe(404)
})

test('a write is refused if its key is revoked while it arrives', async () => {
  const at = await startConsole()
  onTestFinished(at.close)
  const { id, key } = await at.keys.create({ tenant: 'acme', name: '' })
  const finish = await begin(at.server, key, 'docs/plan', late)
  await at.keys.revoke(id)
  expect(await finish()).toBe(401)
})

test.each([
  ['GET', undefined],
  ['PUT', { type: 'lww', value: 'late' }],
  ['DELETE', undefined],
])('%s is refused if the person is signed out while the policy decides', async (method, body) => {
  const at: PeopleServer = await startPeople({
    async policy({ principal }) {
      if (principal.subject !== 'user:ann') return true
      await at.call('backend', 'GET', 'docs/plan')
      await at.call('backend', 'DELETE', 'people/user:ann/tokens')
      return true
    },
  })
  await at.call('backend', 'PUT', 'docs/plan', original)
  expect((await at.call('ann', method, 'docs/plan', body)).status).toBe(401)
  expect((await at.call('backend', 'GET', 'docs/plan')).json.value).toBe('original')
})

test('an owner can erase themselves', async () => {
  const at = await startPeople({
    authenticate: (_, { key = '' }) => ({ ...identityOf(key), role: 'owner' }),
    policy: () => pace(2).then(() => true),
  })
  await at.call('ann', 'PUT', 'docs/plan', original)
  await at.call('ann', 'PUT', 'docs/plan/access/user:ben', { role: 'owner' })
  await at.call('ann', 'PUT', 'docs/plan/access/user:ann', { role: 'writer' })
  expect(await at.call('ann', 'DELETE', 'people/user:ann')).toMatchObject({
    status: 200,
    json: { erased: { roles: 1 } },
  })
})
