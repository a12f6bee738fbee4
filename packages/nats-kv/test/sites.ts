/** Sites with one agent each, and the actions of their users. */
import { setTimeout as delay } from 'node:timers/promises'
import { type NatsSite, type NatsSites, type NatsSitesOptions, startNatsSites } from '@joinery/test-servers'
import { seededRandom } from '@joinery/testing'
import { type KV, Kvm } from '@nats-io/kv'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { pino } from 'pino'
import { expect, vi } from 'vitest'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { type Agent, type AgentOptions, entriesOf, startAgent } from '../src/index.ts'

export const BUCKET = 'config'
const DUMP_MS_MAX = 3_000

export function agentOptions(
  { name, url }: Pick<NatsSite, 'name' | 'url'>,
  changes: Partial<AgentOptions> = {},
): AgentOptions {
  return {
    connection: { servers: url },
    bucket: BUCKET,
    node: `site-${name}`,
    operations: { name: 'REPKVOPS', subject: 'rep.kv.ops', durable: `syncd-site-${name}` },
    peerDomains: [],
    reconcile: { onStart: true, onReconnect: true, everyMs: 300_000 },
    fetchBatch: 256,
    fetchWaitMs: 5_000,
    logger: pino({ level: process.env.JOINERY_LOG ?? 'silent' }, pino.destination(2)),
    ...changes,
  }
}

/** A site from the perspective of its users. */
export class TestSite {
  readonly server: NatsSite
  readonly connection: NatsConnection
  readonly bucket: KV
  readonly metas: KV
  agent: Agent | undefined

  private constructor(server: NatsSite, connection: NatsConnection, bucket: KV, metas: KV, agent: Agent) {
    this.server = server
    this.connection = connection
    this.bucket = bucket
    this.metas = metas
    this.agent = agent
  }

  static async open(server: NatsSite): Promise<TestSite> {
    const agent = await startAgent(agentOptions(server))
    const connection = await connect({ servers: server.url, maxReconnectAttempts: -1, reconnectTimeWait: 100 })
    const kvm = new Kvm(connection)
    return new TestSite(server, connection, await kvm.open(BUCKET), await kvm.open(`${BUCKET}_meta`), agent)
  }

  async startAgent(changes: Partial<AgentOptions> = {}): Promise<Agent> {
    this.agent = await startAgent(agentOptions(this.server, changes))
    return this.agent
  }

  async stopAgent(): Promise<void> {
    const agent = this.agent
    this.agent = undefined
    await agent?.stop()
  }

  async get(key: string): Promise<string | undefined> {
    const entry = await this.bucket.get(key)
    return entry === null || entry.operation !== 'PUT' ? undefined : entry.string()
  }

  async close(): Promise<void> {
    await this.stopAgent()
    await this.connection.close()
  }
}

export interface Cluster {
  readonly servers: NatsSites
  readonly sites: readonly TestSite[]
  close(): Promise<void>
}

export async function startCluster(options: Partial<NatsSitesOptions> = {}): Promise<Cluster> {
  const servers = await startNatsSites({ leaves: ['a', 'b'], ...options })
  const sites: TestSite[] = []
  const close = async (): Promise<void> => {
    await Promise.all(sites.map((site) => site.close()))
    await servers.remove()
  }
  try {
    for (const leaf of servers.leaves) sites.push(await TestSite.open(leaf))
    // Each site fetches from all others.
    for (const { bucket, server } of sites) {
      await bucket.put(`ready.${server.name}`, '')
      await eventually(async () => {
        const values = await Promise.all(sites.map((site) => site.get(`ready.${server.name}`)))
        expect(values).toEqual(sites.map(() => ''))
      })
    }
    return { servers, sites, close }
  } catch (error) {
    await close()
    throw error
  }
}

/** All values of a bucket with their stamps, including deletions. */
async function dump({ bucket, metas }: TestSite): Promise<Record<string, string>> {
  const all: Record<string, string> = {}
  for await (const { key, operation, value } of entriesOf(bucket)) {
    if (operation === 'PUT') all[`value ${key}`] = Buffer.from(value).toString('latin1')
  }
  for await (const entry of entriesOf(metas)) all[`meta ${entry.key}`] = entry.string()
  return all
}

/** Waits until a check succeeds. Throws its last error after a timeout. */
export function eventually(check: () => Promise<void>, timeout = patienceMs): Promise<void> {
  return vi.waitFor(check, { timeout, interval: 20 })
}

/** Waits until both sites have the same keys, values and stamps. */
export async function expectEqual(a: TestSite, b: TestSite, waitMs?: number): Promise<void> {
  await eventually(async () => {
    // A server that restarts in the meantime forgets its readers.
    // Timed: ends one attempt, which is then repeated.
    const late = delay(DUMP_MS_MAX, undefined, { ref: false }).then(() => {
      throw new Error('a site did not answer')
    })
    const [ours, theirs] = await Promise.race([Promise.all([dump(a), dump(b)]), late])
    expect(ours).toEqual(theirs)
  }, waitMs)
}

let seed = 1

/** Concurrent writes of users to a few keys: three puts for each deletion. */
export async function writeAtRandom(
  { bucket, server }: TestSite,
  keys: readonly string[],
  count: number,
): Promise<void> {
  seed += 1
  const random = seededRandom(seed)
  await Promise.all(
    Array.from({ length: count }, (_, i) => {
      const key = keys[random.below(keys.length)] as string
      return random.below(4) === 0 ? bucket.delete(key) : bucket.put(key, `${server.name} ${seed} ${i}`)
    }),
  )
}
