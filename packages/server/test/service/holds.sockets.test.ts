/** Holds are bounded, bind every server of a store, and never fail a read. */
import { memoryStore } from '@joinery/storage/memory'
import { StoreError } from '@joinery/sync'
import { seededRandom } from '@joinery/testing'
import { expect, test, vi } from 'vitest'
import type { Hold } from '../../src/documents/attributes.ts'
import { describe } from '../../src/documents/describe.ts'
import { holdsOf, withHolds } from '../../src/documents/holds.ts'
import { startPeople } from '../live/people.ts'

const KEY = { tenant: 'acme', id: 'd' }
const DAY_MS = 86_400_000

async function start() {
  const store = memoryStore()
  const { call, sync, logged } = await startPeople({ store })
  await call('backend', 'PUT', 'docs/d', { type: 'gcounter', value: 0 })
  const head = async () => (await store.head(KEY))!
  return {
    ...{ store, call, sync, logged, head },
    read: (who: string) => call(who, 'GET', 'docs/d', undefined, { Accept: 'application/json;hold=0' }),
    held: async () => (await holdsOf(store, await head(), Date.now())).map(({ version }) => version),
  }
}

test.each([
  ['reader', []],
  ['commenter', [2]],
])('a %s holds the versions %j', async (role, versions) => {
  const { call, read, held } = await start()
  await call('backend', 'PUT', 'docs/d/access/user:ann', { role })
  expect((await read('ann')).status).toBe(200)
  expect(await held()).toEqual(versions)
})

test('repeated reads store one hold', async () => {
  const { store, read } = await start()
  const writes = vi.spyOn(store, 'importReceipts')
  await Promise.all([read('backend'), read('backend')])
  await read('backend')
  expect(writes).toHaveBeenCalledOnce()
})

test('a hold that cannot be stored is logged, and fails only a request that has no other purpose', async () => {
  const { store, call, read, logged } = await start()
  vi.spyOn(store, 'importReceipts').mockRejectedValue(new StoreError('STORE_FULL', 'the disk is full'))
  expect((await read('backend')).status).toBe(200)
  expect(logged.join()).toContain('could not be held')
  const request = { type: 'gcounter', hold: true, ops: [] }
  expect((await call('backend', 'POST', 'docs/d/ops', request)).status).toBeGreaterThanOrEqual(500)
})

test('a hold in the attributes of an earlier release stays in force beside new ones', async () => {
  const { store, call, sync, head } = await start()
  const ops = Array.from({ length: 5 }, () => ({ type: 'increment' }))
  await call('backend', 'POST', 'docs/d/ops', { type: 'gcounter', ops })
  const holds = [{ branch: 'earlier', version: 2, atMs: Date.now() }]
  const before = await head()
  await describe(store, { ...before, attributes: JSON.stringify({ ...JSON.parse(before.attributes), holds }) })
  await sync.service.compact({ scope: {}, keepVersions: 1 })
  expect((await head()).compactedVersion).toBe(2)
  await sync.close()
  const next = await startPeople({ store })
  await next.call('backend', 'GET', 'docs/d', undefined, { Accept: 'application/json;hold=0' })
  await next.sync.service.compact({ scope: {}, keepVersions: 1 })
  expect((await head()).compactedVersion).toBe(2)
})

test('however many queues read a document, each stays protected, and holds and writes stay few', () => {
  const random = seededRandom(1)
  const needed = new Map<string, Hold>()
  let [holds, version, writes]: [readonly Hold[], number, number] = [[], 1, 0]
  for (let step = 0; step < 3_000; step += 1) {
    version += random.below(20)
    const [branch, atMs] = [`queue ${random.below(300)}`, step * 600_000]
    const read = { branch, version, atMs }
    const next = withHolds(holds, [{ ...(needed.get(branch) ?? read), atMs }, read])
    needed.set(branch, read)
    if (next === undefined) continue
    holds = next
    writes += 1
    const protects = (one: Hold, need: Hold) =>
      one.version <= need.version && need.version < one.version + 2_000 && one.atMs + DAY_MS > need.atMs
    expect([...needed.values()].filter((need) => !holds.some((one) => protects(one, need)))).toEqual([])
    expect(holds.length).toBeLessThanOrEqual(2 * 16 + 64)
  }
  expect(writes).toBeLessThan(600)
})
