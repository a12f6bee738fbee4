/** Batches of operations, and single operations for those who have not asked for batches. */
import { afterAll, expect, it } from 'vitest'
import { eventually, expectEqual, startCluster, type TestSite, writeAtRandom } from './sites.ts'

const cluster = await startCluster()
const [a, b] = cluster.sites as [TestSite, TestSite]
const keys = Array.from({ length: 300 }, (_, i) => `key.${i}`)
/** Comparisons would hide an operation that the log has not delivered. */
const reconcile = { onStart: false, onReconnect: false, everyMs: 0 }

afterAll(() => cluster.close())

async function restart(site: TestSite, batch: boolean): Promise<void> {
  await site.stopAgent()
  await site.startAgent({ batch, reconcile })
}

async function expectBatching(site: TestSite, isBatching: boolean): Promise<void> {
  await eventually(async () => expect((await site.agent?.status())?.isBatching).toBe(isBatching))
}

/** Writes at both sites until they are equal. Returns the number of batches that a subscriber at site a has seen. */
async function countBatches(): Promise<number> {
  let batches = 0
  const subscription = a.connection.subscribe('rep.kv.ops', {
    callback: (_, message) => {
      if (Array.isArray(message.json())) batches += 1
    },
  })
  await Promise.all([a, b].map((site) => writeAtRandom(site, keys, 500)))
  await expectEqual(a, b)
  subscription.unsubscribe()
  return batches
}

it('agents publish batches only while all sites ask for them', async () => {
  await restart(a, true)
  await restart(b, true)
  for (const site of [a, b]) await expectBatching(site, true)
  expect(await countBatches()).toBeGreaterThan(0)
  await restart(b, false)
  await expectBatching(a, false)
  expect(await countBatches()).toBe(0)
})

it('values of any size and encoding arrive among batches, also at an agent that no longer asks for them', async () => {
  await restart(b, true)
  await expectBatching(a, true)
  await b.stopAgent()
  const sizes = [0, 1, 100, 20_000, 20_000, 20_000, 20_000, 30_000, 70_000]
  const values = sizes.flatMap((size) => [120, 255].map((byte) => Buffer.alloc(size, byte)))
  await Promise.all(values.map((value, i) => a.bucket.put(`sized.${i}`, value)))
  await eventually(async () => expect(await a.metas.get(`sized.${values.length - 1}`)).not.toBeNull())
  await b.startAgent({ reconcile })
  await expectEqual(a, b)
  expect((await b.agent?.status())?.operations.malformed).toBe(0)
})
