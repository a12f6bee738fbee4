// Release test: waits for many outages of NATS.
/** Agents at two sites with real NATS servers. */
import { afterAll, describe, expect, it } from 'vitest'
import { type Cluster, eventually, expectEqual, startCluster, type TestSite, writeAtRandom } from './sites.ts'

const cluster = await startCluster()
const [a, b] = cluster.sites as [TestSite, TestSite]

afterAll(() => cluster.close())

const OUTAGES = process.env.JOINERY_SOAK === undefined ? 1 : 10
const shared = Array.from({ length: 300 }, (_, i) => `shared.${i}`)

/** All sites write the same keys while they are disconnected, and fewer keys when the hub is back. */
async function survivesOutage({ servers, sites }: Cluster, waitMs?: number): Promise<void> {
  await servers.hub.stop()
  await Promise.all(sites.map((site) => writeAtRandom(site, shared, 1_000)))
  await servers.hub.start()
  await Promise.all(sites.map((site) => writeAtRandom(site, shared.slice(0, 50), 1_000)))
  const [first, ...others] = sites as [TestSite, ...TestSite[]]
  for (const other of others) await expectEqual(first, other, waitMs)
}

describe('a bucket at two sites', () => {
  it('has the writes and deletions of both sites', async () => {
    await a.bucket.put('color', 'red')
    await eventually(async () => expect(await b.get('color')).toBe('red'))
    await b.bucket.put('color', 'blue')
    await eventually(async () => expect(await a.get('color')).toBe('blue'))
    await a.bucket.delete('color')
    await eventually(async () => expect(await b.get('color')).toBeUndefined())
    await expectEqual(a, b)
  })

  it('is equal within ten seconds after an outage of the hub, whatever was written', async () => {
    for (let outage = 0; outage < OUTAGES; outage += 1) await survivesOutage(cluster, 10_000)
  })

  it('has the writes and deletions that were made while no agent was running', async () => {
    await a.bucket.put('old', '1')
    await a.bucket.put('gone', '1')
    await expectEqual(a, b)
    await a.stopAgent()
    await a.bucket.put('old', '2')
    await a.bucket.delete('gone')
    await a.bucket.put('new', '1')
    await a.startAgent()
    await eventually(async () => {
      expect([await b.get('old'), await b.get('gone'), await b.get('new')]).toEqual(['2', undefined, '1'])
    })
    await expectEqual(a, b)
  })

  it('accepts an operation that was published manually', async () => {
    const { clock } = await (a.agent as NonNullable<TestSite['agent']>).status()
    const operation = { op: 'put', bucket: 'config', key: 'by.hand', value: 'yes', ts: clock + 10, node_id: 'me' }
    a.connection.publish('rep.kv.ops', JSON.stringify(operation))
    await eventually(async () => expect([await a.get('by.hand'), await b.get('by.hand')]).toEqual(['yes', 'yes']))
    await expectEqual(a, b)
  })
})

it('three sites are equal after an outage of the hub', async () => {
  const three = await startCluster({ leaves: ['a', 'b', 'c'] })
  try {
    await survivesOutage(three)
  } finally {
    await three.close()
  }
})

it('sites without JetStream domains exchange writes of an outage by comparing their buckets', async () => {
  const plain = await startCluster({ domains: false })
  try {
    await survivesOutage(plain)
    expect((await plain.sites[0]?.agent?.status())?.route).toBe('live-only')
  } finally {
    await plain.close()
  }
})
