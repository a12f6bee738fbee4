/** Several agents at one site, of which one serves the bucket. */
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { type Agent, type AgentOptions, startAgent } from '../src/index.ts'
import { startLink } from './link.ts'
import { agentOptions, eventually, expectEqual, startCluster, type TestSite } from './sites.ts'

const cluster = await startCluster()
const [a, b] = cluster.sites as [TestSite, TestSite]
await a.stopAgent()

afterAll(() => cluster.close())

async function standby(changes: Partial<AgentOptions> = {}): Promise<Agent> {
  const agent = await startAgent(agentOptions(a.server, { limits: { leaseMs: 1_000 }, ...changes }))
  onTestFinished(() => agent.stop())
  return agent
}

async function expectStandby(agent: Agent, isStandby: true | undefined): Promise<void> {
  await eventually(async () => expect((await agent.status()).isStandby).toBe(isStandby))
}

async function expectReplication(key: string): Promise<void> {
  await Promise.all([a.bucket.put(`${key}.a`, 'a'), b.bucket.put(`${key}.b`, 'b')])
  await eventually(async () => expect([await b.get(`${key}.a`), await a.get(`${key}.b`)]).toEqual(['a', 'b']))
}

it('a standby waits while another agent serves, and takes over when that one stops', async () => {
  // This lease would outlast the test if the agent did not give it up.
  const first = await standby({ limits: { leaseMs: 600_000 } })
  const second = await standby()
  await expectReplication('first')
  expect((await first.status()).isStandby).toBeUndefined()
  expect(await second.status()).toMatchObject({ isStandby: true, node: 'site-a', operations: { applied: 0 } })
  expect(second.trouble()).toBeUndefined()
  await first.stop()
  await expectReplication('second')
  await expectStandby(second, undefined)
})

it('an agent that was cut off writes nothing after a takeover, and becomes the standby', async () => {
  const link = await startLink(a.server.url)
  onTestFinished(() => link.close())
  const first = await standby({ connection: { servers: link.url } })
  // The first agent reserves a block of times for these writes, and has some left.
  await expectReplication('before')
  const second = await standby()
  const times = new Set<number>()
  a.connection.subscribe('rep.kv.ops', {
    callback: (_, message) => {
      const { key, ts } = message.json<{ key: string; ts: number }>()
      if (key === 'once') times.add(ts)
    },
  })
  link.hold()
  await a.bucket.put('once', '1')
  await eventually(async () => expect(await b.get('once')).toBe('1'))
  // The first agent now receives the write, which it has not seen a stamp for.
  link.release()
  await expectStandby(first, true)
  await expectReplication('after')
  expect(times.size).toBe(1)
  await second.stop()
  await expectReplication('back')
  await expectEqual(a, b)
})

it('a standby does not wait for an agent with another name', async () => {
  await expectStandby(await standby(), undefined)
  await expect(standby({ node: 'other' })).rejects.toMatchObject({ code: 'NATS_KV_AGENT_RUNS' })
})
