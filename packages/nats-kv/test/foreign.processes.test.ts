// Release test: waits for many outages of NATS.
/**
 * Agents of this package together with an independent implementation of the protocol: buckets and stamps become equal.
 */
import { type NatsSite, type NatsSites, startNatsSites } from '@joinery/test-servers'
import { type KV, Kvm } from '@nats-io/kv'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { describe, expect, it, type TestContext } from 'vitest'
import { pace } from '../../../scripts/vitest/pace.ts'
import { entriesOf, startAgent } from '../src/index.ts'
import { ForeignAgent } from './foreign-agent.ts'
import { agentOptions, BUCKET, eventually } from './sites.ts'

const OUTAGE_MS = process.env.JOINERY_SOAK === undefined ? 3_000 : 20_000

type Kind = 'ours' | 'foreign'

class MixedSite {
  readonly server: NatsSite
  readonly connection: NatsConnection
  readonly bucket: KV
  #agent: { stop(): Promise<void> } | undefined

  private constructor(server: NatsSite, connection: NatsConnection, bucket: KV) {
    this.server = server
    this.connection = connection
    this.bucket = bucket
  }

  static async open(server: NatsSite): Promise<MixedSite> {
    const connection = await connect({ servers: server.url, maxReconnectAttempts: -1, reconnectTimeWait: 100 })
    return new MixedSite(server, connection, await new Kvm(connection).create(BUCKET))
  }

  async serve(kind: Kind): Promise<void> {
    const { name, url } = this.server
    await this.stop()
    this.#agent = kind === 'ours' ? await startAgent(agentOptions({ name, url })) : await ForeignAgent.start(name, url)
  }

  async stop(): Promise<void> {
    const agent = this.#agent
    this.#agent = undefined
    await agent?.stop()
  }

  /** The values and stamps. */
  async dump(): Promise<Record<string, string>> {
    const all: Record<string, string> = {}
    for await (const entry of entriesOf(this.bucket)) if (entry.operation === 'PUT') all[entry.key] = entry.string()
    for await (const entry of entriesOf(await new Kvm(this.connection).open(`${BUCKET}_meta`))) {
      const { ts, node_id: node, deleted } = entry.json<{ ts: number; node_id: string; deleted: boolean }>()
      all[`stamp of ${entry.key}`] = `${ts} ${node} ${deleted}`
    }
    return all
  }
}

interface MixedSites {
  readonly servers: NatsSites
  readonly sites: readonly MixedSite[]
  readonly at: (i: number) => MixedSite
  /** Waits until all sites are equal and have these values. */
  equal(values: Record<string, string | undefined>): Promise<void>
}

/** Sites with these agents, until the test is over. */
async function start(test: TestContext, kinds: readonly Kind[], domains: boolean): Promise<MixedSites> {
  const leaves = ['a', 'b', 'c'].slice(0, kinds.length)
  const sites: MixedSite[] = []
  // With such agents, operations have to pass the links.
  const servers = await startNatsSites({ leaves, domains, isOpen: true })
  test.onTestFinished(async () => {
    await Promise.all(sites.map((site) => site.stop()))
    await Promise.all(sites.map(({ connection }) => connection.close()))
    await servers.remove()
  })
  for (const leaf of servers.leaves) sites.push(await MixedSite.open(leaf))
  for (const [i, kind] of kinds.entries()) await sites[i]?.serve(kind)
  const equal = (values: Record<string, string | undefined>): Promise<void> =>
    eventually(async () => {
      const [first, ...others] = await Promise.all(sites.map((site) => site.dump()))
      for (const other of others) expect(other).toEqual(first)
      for (const [key, value] of Object.entries(values)) expect(first?.[key], key).toBe(value)
    })
  return { servers, sites, at: (i) => sites[i] as MixedSite, equal }
}

describe.each([
  ['with domains', true],
  ['without domains', false],
])('sites %s', (_, domains) => {
  it.for<[string, Kind[]]>([
    ['one agent of each kind', ['ours', 'foreign']],
    ['two of ours and another', ['ours', 'ours', 'foreign']],
    ['one of ours and two others', ['foreign', 'ours', 'foreign']],
  ])('are equal with %s, whatever is stopped meanwhile', async ([, kinds], test) => {
    const { servers, sites, at, equal } = await start(test, kinds, domains)
    const last = sites.length - 1
    await at(0).bucket.put('color', 'red')
    await at(last).bucket.put('shape', 'round')
    await equal({ color: 'red', shape: 'round' })
    await at(last).bucket.put('color', 'blue')
    await at(0).bucket.delete('shape')
    await equal({ color: 'blue', shape: undefined })

    // Concurrent writes with the same time at all sites.
    await Promise.all(sites.map(({ bucket, server }) => bucket.put('tie', server.name)))
    await equal({})

    for (const [i, kind] of kinds.entries()) {
      await at(i).stop()
      await at(i).bucket.put('written.here', `${i}`)
      await at((i + 1) % sites.length).bucket.put('written.there', `${i}`)
      await at(i).serve(kind)
      await equal({ 'written.here': `${i}`, 'written.there': `${i}` })
    }

    await servers.hub.stop()
    await Promise.all(sites.map(({ bucket, server }) => bucket.put(`cut.off.${server.name}`, '1')))
    await at(0).bucket.delete('color')
    await pace(OUTAGE_MS)
    await servers.hub.start()
    await equal({ 'cut.off.a': '1', 'cut.off.b': '1', color: undefined })
  })
})

it('a site can switch between both implementations during writes, without losing or reverting any', {
  timeout: 120_000,
}, async (test) => {
  const { servers, sites, at, equal } = await start(test, ['foreign', 'foreign'], true)
  const last: string[] = []
  let isWriting = true
  const users = sites.map(async ({ bucket }, site) => {
    for (let i = 0; isWriting; i += 1) {
      await bucket.put(`own.${site}.${i % 5}`, `${i}`)
      last[site] = `${i}`
      await pace(150)
    }
  })
  for (const [i, kind] of (['ours', 'foreign', 'ours'] as const).entries()) {
    await at(0).bucket.put('answered', `question ${i}`)
    await eventually(async () => expect((await at(1).bucket.get('answered'))?.string()).toBe(`question ${i}`))
    await at(0).stop()
    await servers.hub.stop()
    // The later write, which the new agent must not override by assigning a new stamp to the earlier one.
    await at(1).bucket.put('answered', `answer ${i}`)
    await at(0).serve(kind)
    await servers.hub.start()
    await eventually(async () => expect((await at(0).bucket.get('answered'))?.string()).toBe(`answer ${i}`))
  }
  isWriting = false
  await Promise.all(users)
  await equal({})
  for (const [site, value = ''] of last.entries()) await equal({ [`own.${site}.${Number(value) % 5}`]: value })
})
