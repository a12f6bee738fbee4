/** People with tokens: over live sessions and HTTP, beside each other, beside keys, and posing as each other. */
import { defineSchema, list } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, test } from 'vitest'
import { audience, type Issuer, issuer, startIssuer } from '../access/issuer.ts'
import { connectClient, startServer, type TestServer, until } from './harness.ts'

const schema = defineSchema({ items: list<string>() })

async function started(): Promise<TestServer & { readonly login: Issuer }> {
  const login = await startIssuer()
  return { ...(await startServer({ tokens: { jwks: login.url, issuer, audience, roleClaim: 'role' } })), login }
}

test('nobody writes as the device of somebody else, and the device notices nothing', async () => {
  const { wsUrl, login } = await started()
  const phone = connectClient(wsUrl, 'phone', { credential: await login.sign('anna', { role: 'writer' }) })
  const mine = phone.follow('plan', schema)
  const doc = await mine.opened()
  doc.change(({ items }) => items.push('bread'))
  await mine.saved()

  const imposter = connectClient(wsUrl, 'phone', { credential: await login.sign('ben', { role: 'writer' }) })
  const actor = { ...newActor('phone'), id: phone.actor.id }
  const posing = imposter.session.follow({ id: 'plan', type: 'doc', actor, schema })
  const copy = await posing.opened()
  copy.change(({ items }) => items.push('poison'))
  await expect(posing.saved()).rejects.toMatchObject({ code: 'permission_denied' })

  doc.change(({ items }) => items.push('milk'))
  await mine.saved()
  const ben = connectClient(wsUrl, 'laptop', { credential: await login.sign('ben', { role: 'writer' }) }).follow(
    'plan',
    schema,
  )
  const seen = await ben.opened()
  expect(seen.root.items.toJSON()).toEqual(['bread', 'milk'])
  seen.change(({ items }) => items.push('tea'))
  await ben.saved()
  await until(() => doc.root.items.length === 3, 'what the other wrote under his own name')
})

test('over HTTP, beside keys, and only in the own tenant', async () => {
  const { server, keys, login } = await started()
  const token = await login.sign('anna', { role: 'writer' })
  const ask = async (headers: Readonly<Record<string, string>>): Promise<number> =>
    (await fetch(`${server.url}/v1/docs`, { headers: { 'X-Node-ID': 'n', ...headers } })).status
  const bearer = { Authorization: `Bearer ${token}` }
  expect(await ask({ 'X-Tenant-ID': 'acme' }), 'without keys the server is not open').toBe(401)
  expect([await ask(bearer), await ask({ ...bearer, 'X-Tenant-ID': 'acme' })]).toEqual([200, 200])
  expect(await ask({ ...bearer, 'X-Tenant-ID': 'other' })).toBe(403)
  const { key } = await keys.create({ tenant: 'acme', name: '' })
  const withKey = { 'X-Tenant-ID': 'acme', 'X-API-Key': key }
  expect([await ask(withKey), await ask(bearer), await ask({ ...bearer, ...withKey, 'X-API-Key': 'jk_' })]).toEqual([
    200, 200, 401,
  ])
})

test('nobody uses up the numbers of the requests of another person, or gets their answers again', async () => {
  const { server, login } = await started()
  const put = async (person: string, idempotencyKey: string): Promise<unknown> => {
    const headers = {
      Authorization: `Bearer ${await login.sign(person, { role: 'writer' })}`,
      'Content-Type': 'application/json',
      'Idempotency-Key': idempotencyKey,
      'X-Node-ID': 'phone',
    }
    const answer = await fetch(`${server.url}/v1/docs/plan`, {
      method: 'PUT',
      headers,
      body: '{"type":"lww","value":1}',
    })
    return [answer.status, ((await answer.json()) as { readonly version?: number }).version]
  }
  expect([await put('anna', 'phone:1'), await put('ben', 'phone:9'), await put('anna', 'phone:2')]).toEqual([
    [201, 1],
    [200, 2],
    [200, 3],
  ])
  expect([await put('anna', 'once'), await put('ben', 'once'), await put('anna', 'once')]).toEqual([
    [200, 4],
    [200, 5],
    [200, 4],
  ])
})

test('the first key does not end the sessions of people', async () => {
  const { wsUrl, keys, login } = await started()
  const client = connectClient(wsUrl, 'phone', { credential: await login.sign('anna', { role: 'writer' }) })
  await until(() => client.session.online, 'greeted')
  const { welcome } = client.session
  const { key } = await keys.create({ tenant: 'acme', name: '' })
  const other = connectClient(wsUrl, 'kiosk', { credential: key })
  await until(() => other.session.online, 'greeted with the key')
  expect(client.session.welcome).toBe(welcome)
})
