// Release test: starts many processes.
/** Connection problems of agents and of readers of a bucket. */
import { appendFileSync } from 'node:fs'
import { type NatsSite, type NatsSites, startNatsSites } from '@joinery/test-servers'
import { type KV, Kvm } from '@nats-io/kv'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { type Agent, natsKvLimits, startAgent, watchEntries } from '../src/index.ts'
import { type Link, startLink } from './link.ts'
import { agentOptions, BUCKET, eventually } from './sites.ts'

let servers: NatsSites
let connections: NatsConnection[]
let agents: Agent[]
let link: Link

beforeEach(async () => {
  // An eighth of the default limit, so that the test needs less data.
  const settings = 'max_payload: 131072\nmax_pending: 8388608'
  servers = await startNatsSites({ leaves: ['a', 'b'], settings: { a: settings, b: settings } })
  connections = await Promise.all(servers.leaves.map(({ url }) => connect({ servers: url })))
  agents = []
  link = await startLink(servers.leaves[0]?.url as string)
})

afterEach(async () => {
  await Promise.all(agents.map((agent) => agent.stop()))
  await Promise.all(connections.map((connection) => connection.close()))
  await link.close()
  await servers.remove()
})

const bucketAt = (site: number): Promise<KV> => new Kvm(connections[site] as NatsConnection).create(BUCKET)

async function serve(site: number, url = servers.leaves[site]?.url as string): Promise<Agent> {
  const limits = { readAheadBytes: natsKvLimits.readAheadBytes / 8 }
  const agent = await startAgent(agentOptions({ name: servers.leaves[site]?.name as string, url }, { limits }))
  agents.push(agent)
  return agent
}

describe('a write that is in transit when a connection breaks', () => {
  it('reaches the other site even without a later write', async () => {
    await serve(0, link.url)
    await serve(1)
    const [here, there] = [await bucketAt(0), await bucketAt(1)]
    await here.put('first', '1')
    await eventually(async () => expect((await there.get('first'))?.string()).toBe('1'))
    link.hold()
    await here.put('last', '1')
    link.cut()
    await eventually(async () => expect((await there.get('last'))?.string()).toBe('1'))
  })

  it('is reported to watchers of the bucket once', async () => {
    const bucket = await bucketAt(0)
    await bucket.put('first', '1')
    const remote = await connect({ servers: link.url, reconnectTimeWait: 50 })
    connections.push(remote)
    const seen: string[] = []
    const watching = (async () => {
      for await (const { key } of watchEntries(await new Kvm(remote).open(BUCKET))) if (seen.push(key) === 3) return
    })()
    await eventually(async () => expect(seen).toEqual(['first']))
    link.hold()
    await bucket.put('last', '1')
    link.cut()
    await eventually(async () => expect(seen).toEqual(['first', 'last']))
    await bucket.put('end', '1')
    await watching
    expect(seen).toEqual(['first', 'last', 'end'])
  })
})

it('agents can read more data than a server buffers for one connection', async () => {
  const [here, there] = [await bucketAt(0), await bucketAt(1)]
  const value = new Uint8Array(100_000).fill(120)
  const keys = Array.from({ length: 100 }, (_, i) => `large.${i}`)
  await Promise.all(keys.map((key) => here.put(key, value)))
  const first = await serve(0)
  const other = await serve(1)
  await eventually(async () => expect((await other.status()).keys).toBe(keys.length))
  expect((await there.get('large.99'))?.length).toBe(value.length)
  expect((await first.status()).breaks).toBe(0)
  // Its streams were empty, so it could not estimate the size of messages. It requests fewer after one overflow.
  expect((await other.status()).breaks).toBeLessThanOrEqual(1)
})

it('an agent reports rejected credentials, and continues with new ones', async () => {
  const { name, url, directory } = servers.leaves[0] as NatsSite
  let token = 'old'
  const agent = await startAgent(
    agentOptions({ name, url }, { connection: { servers: url, authenticator: () => ({ auth_token: token }) } }),
  )
  agents.push(agent)
  expect(agent.trouble()).toBeUndefined()
  await servers.leaves[0]?.stop()
  appendFileSync(`${directory}.conf`, 'authorization { token: new }\n')
  await servers.leaves[0]?.start()
  await eventually(async () => expect(agent.trouble()).toMatch(/rejects the credentials.*, for \d+ s/))
  // The agent responds at once with its last state.
  expect(await agent.status()).toMatchObject({ trouble: expect.stringContaining('credentials'), keys: 0 })
  token = 'new'
  await eventually(async () => expect(agent.trouble()).toBeUndefined())
})
