/** Failures around agents: crashed servers, lost logs, foreign messages, and a second agent. */
import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type NatsSite, startNatsSites, startRefusing } from '@joinery/test-servers'
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream'
import { Kvm } from '@nats-io/kv'
import { headers } from '@nats-io/transport-node'
import { afterAll, beforeEach, describe, expect, it } from 'vitest'
import { pace } from '../../../scripts/vitest/pace.ts'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { startAgent } from '../src/agent.ts'
import { entriesOf, natsKvLimits, openBucket, siteStatus, watchEntries, withConnection } from '../src/index.ts'
import { REVISION } from '../src/nats/names.ts'
import { openSite } from '../src/nats/open-site.ts'
import { OperationStream } from '../src/nats/operation-stream.ts'
import { agentOptions, eventually, expectEqual, startCluster, type TestSite, writeAtRandom } from './sites.ts'

const cluster = await startCluster()
const [a, b] = cluster.sites as [TestSite, TestSite]

afterAll(() => cluster.close())

beforeEach(async () => {
  for (const site of [a, b]) if (site.agent === undefined) await site.startAgent()
})

function statusOf(site: TestSite) {
  if (site.agent === undefined) throw new Error('no agent runs there')
  return site.agent.status()
}

const keys = Array.from({ length: 100 }, (_, i) => `crash.${i}`)

describe('a bucket at two sites', () => {
  it('is equal after the server of a site has crashed under load', async () => {
    const writing = Promise.all([a, b].map((site) => writeAtRandom(site, keys, 1_000)))
    // Writes that were on their way fail for the user, which is no loss.
    const written = writing.catch(() => {})
    await pace(50)
    await a.server.stop('SIGKILL')
    await a.server.start()
    await written
    await eventually(async () => {
      await a.bucket.put('after', 'crash')
    })
    await eventually(async () => expect(await b.get('after')).toBe('crash'))
    await expectEqual(a, b)
  })

  it('recovers writes that the logs of both sites have lost', async () => {
    await b.stopAgent()
    await Promise.all(keys.slice(0, 10).map((key) => a.bucket.put(key, 'lost')))
    await a.bucket.delete(keys[10] as string)
    await eventually(async () => {
      const { pending, ackPending } = await siteStatus(b.connection, 'config')
      expect(pending + ackPending).toBe(11)
    })
    for (const { connection } of [a, b]) await (await jetstreamManager(connection)).streams.purge('REPKVOPS')
    await b.startAgent()
    await expectEqual(a, b)
    expect(await b.get(keys[0] as string)).toBe('lost')
    await eventually(async () => expect((await statusOf(b)).reconciled?.differed).toBe(11))
  })

  it('recovers writes that the logs of both sites have lost when its agent starts', async () => {
    await a.stopAgent()
    await b.bucket.put('unheard', '1')
    await eventually(async () => {
      const { pending, ackPending } = await siteStatus(a.connection, 'config')
      expect(pending + ackPending).toBe(1)
    })
    await b.stopAgent()
    for (const { connection } of [a, b]) await (await jetstreamManager(connection)).streams.purge('REPKVOPS')
    // Only the agent that starts last compares.
    const reconcile = { onStart: true, onReconnect: false, everyMs: 0 }
    for (const site of [a, b]) await site.startAgent({ reconcile })
    await eventually(async () => expect(await a.get('unheard')).toBe('1'))
    for (const site of [a, b]) await site.stopAgent()
  })

  it.each([
    ['a bucket that was lost', (manager: JetStreamManager) => manager.streams.delete('KV_config')],
    [
      'the last writes, which a server lost with its power',
      async (manager: JetStreamManager) => {
        const { state } = await manager.streams.info('KV_config')
        await manager.streams.purge('KV_config', { filter: '$KV.config.lost' })
        const header = headers()
        header.set(REVISION, `${state.last_seq + 1}`)
        const stamp = JSON.stringify({ ts: 1, node_id: 'site-b', deleted: false })
        await b.connection.request('$KV.config_meta.lost', stamp, { headers: header, timeout: patienceMs })
      },
    ],
  ])('gets back %s', async (_, lose) => {
    await a.bucket.put('lost', '1')
    await expectEqual(a, b)
    await b.stopAgent()
    await lose(await jetstreamManager(b.connection))
    await b.startAgent()
    await eventually(async () => expect(await b.get('lost')).toBe('1'))
    await expectEqual(a, b)
    expect(await a.get('lost')).toBe('1')
  })

  it.each([
    ['at once', 0],
    ['after users wrote there', 8],
  ])('keeps what was written since, where a bucket is as it was some time ago: found %s', async (_, count) => {
    const key = `since.${count}`
    await b.bucket.put(key, 'old')
    await expectEqual(a, b)
    const stream = join(b.server.directory, 'jetstream/$G/streams/KV_config')
    const copy = join(b.server.directory, `copy-${count}`)
    await b.server.stop()
    cpSync(stream, copy, { recursive: true })
    await b.server.start()
    await eventually(async () => void (await a.bucket.put(key, 'new')))
    await eventually(async () => expect(await b.get(key)).toBe('new'))
    await expectEqual(a, b)
    await b.stopAgent()
    await b.server.stop()
    rmSync(stream, { recursive: true })
    renameSync(copy, stream)
    await b.server.start()
    await eventually(async () => expect(await b.get(key)).toBe('old'))
    for (let i = 0; i < count; i += 1) await b.bucket.put(`meanwhile.${i}`, `${i}`)
    await b.startAgent()
    await eventually(async () => expect([await a.get(key), await b.get(key)]).toEqual(['new', 'new']))
    await expectEqual(a, b)
    if (count > 0) expect(await a.get('meanwhile.0')).toBe('0')
  })

  it('recovers the latest writes after a bucket was reset and users wrote other keys', async () => {
    await b.bucket.put('hot', '0')
    await expectEqual(a, b)
    const stream = join(b.server.directory, 'jetstream/$G/streams/KV_config')
    const copy = join(b.server.directory, 'copy-hot')
    await b.server.stop()
    cpSync(stream, copy, { recursive: true })
    await b.server.start()
    await eventually(async () => void (await a.bucket.put('new.key', '1')))
    await eventually(async () => expect(await b.get('new.key')).toBe('1'))
    await expectEqual(a, b)
    await b.stopAgent()
    await b.server.stop()
    rmSync(stream, { recursive: true })
    renameSync(copy, stream)
    await b.server.start()
    await eventually(async () => expect(await b.get('hot')).toBe('0'))
    for (let i = 1; i < 9; i += 1) await b.bucket.put('hot', `${i}`)
    await b.startAgent()
    await eventually(async () => expect(await b.get('new.key')).toBe('1'))
    await expectEqual(a, b)
    expect(await a.get('hot')).toBe('8')
  })

  it('restores a lost bucket, even if the other sites are away until its agent restarts', async () => {
    await a.bucket.put('late', '1')
    await expectEqual(a, b)
    for (const site of [a, b]) await site.stopAgent()
    const { streams } = await jetstreamManager(b.connection)
    const { state } = await streams.info('KV_config')
    await streams.delete('KV_config')
    await b.startAgent()
    // The new revisions soon reach the known ones.
    await Promise.all(Array.from({ length: state.last_seq }, () => b.bucket.put('again', '1')))
    await b.stopAgent()
    await b.startAgent()
    await a.startAgent()
    await eventually(async () => expect(await b.get('late')).toBe('1'))
    await expectEqual(a, b)
  })

  it('ignores invalid operations and those of other buckets', async () => {
    const { operations: before } = await statusOf(a)
    const valid = { op: 'put', bucket: 'config', key: 'stranger', value: '1', ts: 1e9, node_id: 'x' }
    const garbage = ['', '{', 'null', '{"op":"put"}', JSON.stringify({ ...valid, key: 'a b' }), '\u0000'.repeat(1_000)]
    for (const message of garbage) a.connection.publish('rep.kv.ops', message)
    a.connection.publish('rep.kv.ops', JSON.stringify({ ...valid, bucket: 'other' }))
    await eventually(async () => {
      const { operations, pending, ackPending } = await statusOf(a)
      expect(operations.malformed - before.malformed).toBe(garbage.length)
      expect(operations.foreign - before.foreign).toBe(1)
      expect(pending + ackPending).toBe(0)
    })
    expect([await a.get('stranger'), await b.get('stranger')]).toEqual([undefined, undefined])
  })

  it('resolves two values with the same stamp, as written by a copied site', async () => {
    const { clock } = await statusOf(a)
    const operation = { op: 'put', bucket: 'config', key: 'twice', ts: clock + 5, node_id: 'copy' }
    a.connection.publish('rep.kv.ops', JSON.stringify({ ...operation, value: 'one' }))
    b.connection.publish('rep.kv.ops', JSON.stringify({ ...operation, value: 'two' }))
    await eventually(async () => {
      expect(await a.get('twice')).toMatch(/one|two/)
      expect((await statusOf(a)).operations.settled + (await statusOf(b)).operations.settled).toBeGreaterThan(0)
    })
    await expectEqual(a, b)
  })

  it('replicates keys and values that clients reject or cannot read', async () => {
    const binary = Uint8Array.from({ length: 1_000 }, (_, i) => i)
    const room = (a.connection.info?.max_payload as number) - natsKvLimits.envelopeBytes
    const large = '"'.repeat(room)
    await a.bucket.put('binary', binary)
    await a.bucket.put('large', large)
    await a.bucket.put('empty', '')
    const stream = a.connection
    await stream.request('$KV.config.odd:é@key', 'raw')
    await eventually(async () => {
      expect(await b.bucket.get('binary').then((entry) => entry && Buffer.from(entry.value))).toEqual(
        Buffer.from(binary),
      )
      expect(await b.get('large')).toBe(large)
      expect(await b.get('empty')).toBe('')
    })
  })
})

it.each([
  ['all entries of a bucket', entriesOf],
  ['what is written there', watchEntries],
])('whoever reads %s hears of a connection that is lost', async (_, read) => {
  // More messages than fit into one response.
  for (let i = 0; i < 20; i += 1) await a.bucket.put(`long.${i}`, 'x'.repeat(100_000))
  const reading = withConnection({ servers: a.server.url }, async (site) => {
    for await (const _entry of read(await openBucket(site, 'config'))) await site.close()
  })
  await expect(reading).rejects.toMatchObject({ code: 'NATS_KV_UNREACHABLE' })
})

it('a lost connection is not reported as a missing bucket', async () => {
  await withConnection({ servers: a.server.url }, async (site) => {
    await expect(openBucket(site, 'absent')).rejects.toMatchObject({ code: 'NATS_KV_BUCKET_MISSING' })
    await site.close()
    await expect(openBucket(site, 'config')).rejects.toMatchObject({ code: 'NATS_KV_UNREACHABLE' })
  })
})

describe('an agent', () => {
  it('does not start for a bucket with a running agent, if it may not be a standby', async () => {
    await expect(startAgent(agentOptions(a.server, { standby: false }))).rejects.toMatchObject({
      code: 'NATS_KV_AGENT_RUNS',
    })
  })

  it('stops if another site has the same name', async () => {
    await b.stopAgent()
    const agent = await startAgent(agentOptions(b.server, { node: 'site-a' }))
    await expect(agent.failed).rejects.toMatchObject({ code: 'NATS_KV_NODE_TAKEN' })
    await agent.stop()
    expect((await statusOf(a)).node).toBe('site-a')
    await b.startAgent()
  })

  it('stops when another agent has taken over the bucket', async () => {
    await b.stopAgent()
    const agent = await startAgent(agentOptions(b.server, { standby: false, limits: { clockBlockTicks: 1 } }))
    await (await new Kvm(b.connection).open('config_clock')).put('clock', '1000000')
    await b.bucket.put('replaced', '1')
    await expect(agent.failed).rejects.toMatchObject({ code: 'NATS_KV_REPLACED' })
    await agent.stop()
    await b.startAgent({ standby: false })
  })

  it('stops when the bucket is recreated, and uses the new one after a restart', async () => {
    await b.bucket.put('before', '1')
    await expectEqual(a, b)
    await (await jetstreamManager(b.connection)).streams.delete('KV_config')
    await new Kvm(b.connection).create('config')
    await b.bucket.put('anew', '1')
    await expect(b.agent?.failed).rejects.toMatchObject({ code: 'NATS_KV_BUCKET_REMADE' })
    await b.stopAgent()
    await b.startAgent()
    await eventually(async () => expect([await a.get('anew'), await b.get('before')]).toEqual(['1', '1']))
    await expectEqual(a, b)
  })

  it.each([
    ['stream', (manager: JetStreamManager) => manager.streams.delete('REPKVOPS')],
    ['consumer', (manager: JetStreamManager) => manager.consumers.delete('REPKVOPS', 'syncd-site-b')],
  ])('stops when the %s of its operations is deleted, and makes it anew when it starts again', async (_, remove) => {
    await remove(await jetstreamManager(b.connection))
    await b.bucket.put('unheard', 'soon')
    await expect(b.agent?.failed).rejects.toMatchObject({ code: 'NATS_KV_STREAM_GONE' })
    await b.stopAgent()
    await b.startAgent()
    await eventually(async () => expect(await a.get('unheard')).toBe('soon'))
    await expectEqual(a, b)
  })

  it('stops while its server is down', async () => {
    await b.server.stop('SIGKILL')
    await expect(b.stopAgent()).resolves.toBeUndefined()
    await b.server.start()
  })

  it('rejects buckets with expiring entries, and mirrors', async () => {
    const kvm = new Kvm(a.connection)
    await kvm.create('expiring', { ttl: 60_000 })
    await kvm.create('copy', { mirror: { name: 'config' } })
    const refused = (bucket: string) => startAgent(agentOptions(a.server, { bucket }))
    await expect(refused('expiring')).rejects.toMatchObject({ code: 'NATS_KV_BUCKET_EXPIRES' })
    await expect(refused('copy')).rejects.toMatchObject({ code: 'NATS_KV_BUCKET_COPIED' })
  })

  it('does not use the consumer of another bucket', async () => {
    const options = agentOptions(a.server, { bucket: 'second' })
    await expect(startAgent(options)).rejects.toMatchObject({ code: 'NATS_KV_STREAM' })
  })

  it('fetches from all sites that any agent of the same stream knows', async () => {
    const { streams } = await jetstreamManager(a.connection)
    const operations = { name: 'shared', subject: 'shared.operations', durable: 'reader' }
    const closing = new AbortController()
    const given = { ...agentOptions(a.server), limits: natsKvLimits, closing: closing.signal }
    const sites = [await openSite(given), await openSite(given)]
    const [one, two] = sites.map((site) => new OperationStream(site, operations)) as [OperationStream, OperationStream]
    for (const stream of [one, two]) await stream.ensure()
    await one.add('north')
    await two.add('south')
    const fetched = async () => JSON.stringify((await streams.info('shared')).config.sources)
    expect(await fetched()).toMatch(/north.*south|south.*north/)
    await streams.update('shared', { ...(await streams.info('shared')).config, sources: [] })
    expect(await one.silent()).toEqual(new Set(['north']))
    expect(await two.silent()).toEqual(new Set(['north', 'south']))
    closing.abort()
    for (const site of sites) await site.connection.close()
  })

  it('keeps the sources that an operator has added to its stream', async () => {
    const { streams } = await jetstreamManager(a.connection)
    await streams.add({ name: 'legacy', subjects: ['legacy.operations'] })
    await streams.add({ name: 'kept', subjects: ['kept.operations'], sources: [{ name: 'legacy' }] })
    const closing = new AbortController()
    const site = await openSite({ ...agentOptions(a.server), limits: natsKvLimits, closing: closing.signal })
    const stream = new OperationStream(site, { name: 'kept', subject: 'kept.operations', durable: 'reader' })
    await stream.ensure()
    await stream.add('north')
    expect((await streams.info('kept')).config.sources?.map(({ name }) => name)).toEqual(['legacy', 'kept'])
    closing.abort()
    await site.connection.close()
  })

  it('reports when NATS is not available', async () => {
    const server = await startRefusing()
    const options = agentOptions({ name: 'a', url: `nats://${server.address}` })
    await expect(startAgent(options)).rejects.toMatchObject({ code: 'NATS_KV_UNREACHABLE' })
    await server.close()
  })

  it('detects other sites with a small operation, whatever the first key is', async () => {
    const other = { bucket: 'begins', operations: { name: 'BEGINS', subject: 'begins.ops', durable: 'begins' } }
    const bucket = await new Kvm(a.connection).create('begins')
    const odd = 'k'.repeat(natsKvLimits.keyBytesMax + 1)
    await a.connection.request(`$KV.begins.${odd}`, 'odd')
    await bucket.put('heavy', 'x'.repeat(100_000))
    await bucket.put('light', '1')
    const heard: string[] = []
    a.connection.subscribe('begins.ops', { callback: (_, message) => heard.push(message.json<{ key: string }>().key) })
    const agent = await startAgent(agentOptions(a.server, { ...other, node: 'begins' }))
    const times = (key: string): number => heard.filter((each) => each === key).length
    await eventually(async () => expect(times('light')).toBeGreaterThan(1))
    expect(times('heavy')).toBe(1)
    expect((await agent.status()).kept).toBe(1)
    await agent.stop()
  })

  // This test is last, since both sites differ after it.
  it('does not replicate keys that no client can write', async () => {
    const key = 'k'.repeat(natsKvLimits.keyBytesMax)
    const { kept } = await statusOf(a)
    await a.connection.request(`$KV.config.${key}`, 'longest')
    await a.connection.request(`$KV.config.${key}k`, 'too long')
    await eventually(async () => expect((await statusOf(a)).kept).toBe(kept + 1))
    await eventually(async () => expect(await b.get(key)).toBe('longest'))
  })
})

it('a value that the bucket of one site rejects does not block later writes of its key', async () => {
  const unequal = await startCluster()
  try {
    const [large, small] = unequal.sites as [TestSite, TestSite]
    await (await jetstreamManager(small.connection)).streams.update('KV_config', { max_msg_size: 65_536 })
    await large.bucket.put('page', 'x'.repeat(200_000))
    await eventually(async () => {
      expect(await statusOf(small)).toMatchObject({ ackPending: 0, operations: { refused: 1 } })
    })
    await large.bucket.put('page', 'short')
    await eventually(async () => expect(await small.get('page')).toBe('short'))
    await small.bucket.put('page', 'answer')
    await eventually(async () => expect(await large.get('page')).toBe('answer'))
  } finally {
    await unequal.close()
  }
})

it('an agent without the required permissions reports them and does not start; the documented ones are sufficient', async () => {
  const denied = [
    ['publish', '$JS.API.STREAM.MSG.GET.>', 'STREAM.MSG.GET'],
    ['publish', '$KV.config_clock.>', 'config_clock.owner'],
    ['publish', '$JS.API.CONSUMER.CREATE.>', 'CONSUMER.CREATE'],
    ['subscribe', 'joinery.>', 'joinery.kv'],
    ['subscribe', '>', '_INBOX'],
  ]
  const users = denied.map(
    ([verb, subject], i) => `{ user: "${i}", password: "", permissions: { ${verb}: { deny: "${subject}" } } }`,
  )
  const needed = /permissions \{[^}]*\}/.exec(
    readFileSync(new URL('../../../docs/guides/nats-kv.md', import.meta.url), 'utf8'),
  )
  const { leaves, remove } = await startNatsSites({
    leaves: ['a'],
    settings: {
      a: `authorization { users: [ ${users.join()}, { user: "enough", password: "", ${needed?.[0]} } ] }`,
    },
  })
  const { name, url: servers } = leaves[0] as NatsSite
  const started = (user: string) =>
    startAgent(agentOptions({ name, url: '' }, { connection: { servers, user }, standby: false }))
  try {
    for (const [user, [, , subject]] of denied.entries()) {
      await expect(started(`${user}`)).rejects.toMatchObject({
        code: 'NATS_KV_FORBIDDEN',
        message: expect.stringContaining(subject),
      })
    }
    const agent = await started('enough')
    expect(agent.trouble()).toBeUndefined()
    await agent.stop()
  } finally {
    await remove()
  }
})
