// Release test: compiles a release.
/** An agent of the last release beside one of today. */
import { pathToFileURL } from 'node:url'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { releasedCheckout } from '../../../scripts/test/released-checkout.ts'
import type { Agent, startAgent } from '../src/index.ts'
import { agentOptions, eventually, expectEqual, startCluster, type TestSite, writeAtRandom } from './sites.ts'

const entry = pathToFileURL(`${await releasedCheckout('e16ee86a')}/packages/nats-kv/dist/index.js`)
const released: { readonly startAgent: typeof startAgent } = await import(entry.href)
const cluster = await startCluster()
const [a, b] = cluster.sites as [TestSite, TestSite]
const keys = Array.from({ length: 100 }, (_, i) => `key.${i}`)

afterAll(() => cluster.close())

async function downgrade(site: TestSite): Promise<Agent> {
  await site.stopAgent()
  site.agent = await released.startAgent(agentOptions(site.server))
  return site.agent
}

it('a released agent gets single operations, and purges as deletions', async () => {
  const agent = await downgrade(b)
  await a.stopAgent()
  await a.startAgent({ batch: true })
  await a.bucket.put('purged', '1')
  await eventually(async () => expect(await b.get('purged')).toBe('1'))
  await a.bucket.purge('purged')
  await Promise.all([a, b].map((site) => writeAtRandom(site, keys, 500)))
  await expectEqual(a, b)
  await eventually(async () => expect((await agent.status()).peers).toMatchObject([{ isEqual: true }]))
  expect((await b.bucket.get('purged'))?.operation).toBe('DEL')
  expect((await agent.status()).operations.malformed).toBe(0)
})

it('a site that is downgraded while batches wait for it gets their writes by comparing buckets', async () => {
  for (const site of [a, b]) {
    await site.stopAgent()
    await site.startAgent({ batch: true })
  }
  await eventually(async () => expect((await a.agent?.status())?.isBatching).toBe(true))
  await b.stopAgent()
  await writeAtRandom(a, keys, 500)
  const agent = await downgrade(b)
  await expectEqual(a, b)
  expect((await agent.status()).operations.malformed).toBeGreaterThan(0)
})

it('a standby takes over from a released agent', async () => {
  const agent = await downgrade(b)
  onTestFinished(() => b.stopAgent())
  const standby = await b.startAgent({ standby: true, limits: { leaseMs: 1_000 } })
  expect((await standby.status()).isStandby).toBe(true)
  await agent.stop()
  await Promise.all([a, b].map((site) => writeAtRandom(site, keys, 100)))
  await expectEqual(a, b)
})
