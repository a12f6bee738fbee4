/** `Idempotency-Key` on writes that are not a single commit of a document, and who gets a stored response. */
import { randomBytes, randomUUID } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { closedAddress } from '../../../../scripts/vitest/closed-port.ts'
import { openKeyRing } from '../../src/keys.ts'
import { startPeople } from '../live/people.ts'

const newKey = () => ({ 'Idempotency-Key': randomUUID() })

test.each([
  ['ann', 'docs/plan/invitations', { role: 'reader' }, 'invitations', 'token'],
  ['backend', 'webhooks', { url: `http://${closedAddress}` }, 'webhooks', 'secret'],
])('%s creates one of %s with one key, and its secret is not in a receipt', async (who, path, body, list, secret) => {
  const store = memoryStore()
  const { call } = await startPeople({ store, privateWebhooks: true })
  await call('ann', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  const key = newKey()
  const [first, second] = await Promise.all([call(who, 'POST', path, body, key), call(who, 'POST', path, body, key)])
  expect([first.status, second.status, second.json]).toEqual([201, 201, first.json])
  expect((await call(who, 'GET', path)).json[list]).toHaveLength(1)
  const { items } = await store.receipts('acme', { limit: 10 })
  expect(items).toHaveLength(1)
  expect(JSON.stringify(items)).not.toContain(first.json[secret])
  expect((await call('eve', 'POST', path, body, key)).json[secret]).not.toBe(first.json[secret])

  const guessable = { 'Idempotency-Key': '1' }
  expect((await call(who, 'POST', path, body, guessable)).json).toHaveProperty(secret)
  expect((await call(who, 'POST', path, body, guessable)).json).not.toHaveProperty(secret)
})

test('a repeated import adds nothing, and its key does not fit another file', async () => {
  const { call } = await startPeople()
  const point = (x: number) => ({ type: 'Feature', properties: {}, geometry: { type: 'Point', coordinates: [x, 1] } })
  const [path, key] = ['docs/map/geojson?field=map', newKey()]
  const send = (x: number) => call('backend', 'POST', path, { type: 'FeatureCollection', features: [point(x)] }, key)
  const [first, second] = [await send(1), await send(1)]
  expect([second.json, second.headers.get('etag')]).toEqual([first.json, first.headers.get('etag')])
  expect((await send(2)).json.code).toBe('IDEMPOTENCY_MISMATCH')
  expect((await call('backend', 'GET', path)).json.features).toHaveLength(1)
})

test('an erasure removes the stored responses, and a repetition still has no effect', async () => {
  const { call } = await startPeople()
  const key = newKey()
  const add = () => call('backend', 'PUT', 'access/rules', { documents: 'a/*', who: 'user:ben', role: 'reader' }, key)
  await add()
  expect((await call('backend', 'DELETE', 'people/user:ben')).status).toBe(200)
  expect(await add()).toMatchObject({ status: 200 })
  expect((await add()).json).toEqual({ incomplete: true })
  expect(JSON.stringify((await call('backend', 'GET', 'access/rules')).json)).not.toContain('user:ben')
})

async function withKeys() {
  const store = memoryStore()
  const ring = await openKeyRing({ store, random: randomBytes, now: Date.now })
  const create = async (more: object = {}) => (await ring.create({ tenant: 'acme', name: 'test', ...more })).key
  const keys = {
    first: await create(),
    second: await create(),
    limited: await create({ documents: ['public/*'] }),
    operator: await create({ tenant: '', isOperator: true }),
  }
  const { url } = await startPeople({ store, authenticate: undefined, console: true } as never)
  const post = async (key: string, path: string, body: object) => {
    const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'Content-Type': 'application/json' }
    const sent = { method: 'POST', body: JSON.stringify(body) }
    const answer = await fetch(url + path, {
      ...sent,
      headers: { ...headers, 'X-API-Key': key, 'Idempotency-Key': 'n:1' },
    })
    return { status: answer.status, json: (await answer.json()) as object }
  }
  return { keys, post }
}

test("a document's response goes to a replaced API key, but not to one that may not read the document", async () => {
  const { keys, post } = await withKeys()
  const send = (key: string) => post(key, '/v1/docs/votes/ops', { type: 'gcounter', ops: [{ type: 'increment' }] })
  const first = await send(keys.first)
  expect(first.status).toBe(200)
  expect(await send(keys.second)).toEqual(first)
  expect((await send(keys.limited)).json).not.toHaveProperty('snapshot')
})

test('the console creates one API key for one idempotency key', async () => {
  const { keys, post } = await withKeys()
  const create = () => post(keys.operator, '/console/api/keys', { tenant: 'acme', name: 'web' })
  const first = await create()
  expect(first.json).toHaveProperty('key')
  expect(await create()).toEqual(first)
})
