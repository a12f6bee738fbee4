/** `joinery mark-restored`, and what an operator does after a restore. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, expect, test } from 'vitest'
import { withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { type ServingHere, serveHere } from './start-here.ts'

const postgres = await createDatabase()
afterAll(() => postgres.remove())

const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'backend', 'Content-Type': 'application/json' }
const call = ({ url }: ServingHere, method: string, path: string, body?: object, more = {}) =>
  fetch(`${url}/v1/${path}`, { method, headers: { ...headers, ...more }, body: body ? JSON.stringify(body) : null })

test.each(['sqlite', 'leveldb'])('a %s store gets a new id, and keeps its data', async (kind) => {
  const path = join(temporaryDirectory(), 'data')
  const store = `${kind}:${path}`
  const mark = () => joineryHere(['mark-restored', '--store', store, '--json'])
  expect([(await mark()).code, existsSync(path)]).toEqual([2, false])
  await withStore(store, async (opened) => {
    await opened.setValue('kept', '1')
    expect((await mark()).code).toBe(1)
  })
  const { storeId, previousStoreId } = JSON.parse((await mark()).stdout)
  expect(storeId).not.toBe(previousStoreId)
  const found = await withStore(store, async (opened) => [opened.identity, await opened.value('kept')])
  expect(found).toEqual([{ storeId, continuous: true }, '1'])
})

test('a migration moves the share of a bounded counter, to and from PostgreSQL', async () => {
  const local = (name: string) => `sqlite:${join(temporaryDirectory(), name)}`
  const [first, second, third] = [local('first'), `${postgres.url}?schema=moved`, local('third')]
  const count = async (store: string, type: string, by: number) => {
    const server = await serveHere(['--store', store])
    const { status } = await call(server, 'POST', 'docs/stock/ops', { type: 'bcounter', ops: [{ type, by }] })
    await server.stop()
    return status
  }
  expect(await count(first, 'increment', 10)).toBe(200)
  for (const [from, to] of [
    [first, second],
    [second, third],
  ] as const) {
    expect(await joineryHere(['migrate', '--from', from, '--to', to])).toMatchObject({ code: 0 })
    expect([await count(from, 'decrement', 5), await count(to, 'decrement', 5)]).toEqual([409, 200])
  }
})

test('on PostgreSQL, earlier versions, ETags and positions are refused, and counters can be begun again', async () => {
  const store = `${postgres.url}?schema=marked`
  const count = (server: ServingHere, type: string, more = {}) =>
    call(server, 'POST', 'docs/stock/ops', { type: 'bcounter', ops: [{ type, by: 10 }], ...more })
  const before = await serveHere(['--store', store])
  const { version, storeId, incarnation } = (await (await count(before, 'increment')).json()) as Record<string, unknown>
  const etag = (await call(before, 'GET', 'docs/stock')).headers.get('etag')
  await before.stop()
  expect(await joineryHere(['mark-restored', '--store', store])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('decrement a counter only by what you add'),
  })
  const server = await serveHere(['--store', store])
  const put = (more = {}) => call(server, 'PUT', 'docs/stock', { type: 'bcounter', value: 10 }, more)
  expect((await count(server, 'increment', { since: version, storeId, incarnation })).status).toBe(409)
  expect((await put({ 'If-Match': etag })).status).toBe(412)
  expect((await call(server, 'GET', `ops?since=1&storeId=${storeId}`)).status).toBe(409)
  expect((await count(server, 'decrement')).status).toBe(409)
  expect([(await count(server, 'increment')).status, (await count(server, 'decrement')).status]).toEqual([200, 200])
  await call(server, 'DELETE', 'docs/stock')
  await put()
  expect((await count(server, 'decrement')).status).toBe(200)
  await server.stop()
})
