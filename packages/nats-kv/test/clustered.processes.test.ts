// Release test: waits for elections of NATS.
/** A site whose NATS is a cluster of three servers. */
import { freePorts, type NatsSite, startNatsSites } from '@joinery/test-servers'
import { jetstreamManager } from '@nats-io/jetstream'
import { Kvm } from '@nats-io/kv'
import { connect } from '@nats-io/transport-node'
import { expect, it, onTestFinished } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { startAgent } from '../src/index.ts'
import { agentOptions, BUCKET, eventually, TestSite } from './sites.ts'

const directory = temporaryDirectory()
const MEMBERS = ['a1', 'a2', 'a3']
const STREAMS = ['REPKVOPS', 'KV_config_meta', 'KV_config_clock']

/** Starts the cluster of site a, with a bucket, and a single server with an agent at site b. */
async function start(replicas: number) {
  const ports = await freePorts(MEMBERS.length)
  const routes = ports.map((port) => `"nats://127.0.0.1:${port}"`)
  const settingsOf = (name: string, i: number): string =>
    `jetstream { store_dir: "${directory}/${replicas}/${name}", domain: a }
    cluster { name: a, listen: "127.0.0.1:${ports[i]}", routes: [${routes}] }`
  const settings = Object.fromEntries(MEMBERS.map((name, i) => [name, settingsOf(name, i)]))
  const { leaves, remove } = await startNatsSites({ leaves: [...MEMBERS, 'b'], settings })
  onTestFinished(remove)
  const members = leaves.slice(0, MEMBERS.length)
  const servers = members.map(({ url }) => url)
  const connection = await connect({ servers, maxReconnectAttempts: -1, reconnectTimeWait: 100 })
  onTestFinished(() => connection.close())
  await eventually(async () => void (await new Kvm(connection).create(BUCKET, { replicas })))
  const b = await TestSite.open(leaves.at(-1) as NatsSite)
  onTestFinished(() => b.close())
  const { streams } = await jetstreamManager(connection)
  const replicasOf = async (stream: string): Promise<number> => (await streams.info(stream)).config.num_replicas
  return {
    members,
    b,
    streams,
    bucket: await new Kvm(connection).open(BUCKET),
    options: agentOptions({ name: 'a', url: '' }, { connection: { servers } }),
    replicas: () => Promise.all(STREAMS.map(replicasOf)),
  }
}

it('replication continues in both directions while any one server is down', { timeout: 300_000 }, async () => {
  const { members, b, bucket, options, replicas } = await start(3)
  const agent = await startAgent(options)
  onTestFinished(() => agent.stop())
  expect(await replicas()).toEqual([3, 3, 3])
  const expectReplication = async (key: string): Promise<void> => {
    await eventually(async () => void (await bucket.put(`a.${key}`, 'a')))
    await b.bucket.put(`b.${key}`, 'b')
    await eventually(async () => {
      expect([await b.get(`a.${key}`), (await bucket.get(`b.${key}`))?.string()]).toEqual(['a', 'b'])
    })
  }
  await Promise.race([agent.failed, expectReplication('before')])
  for (const member of members) {
    await member.stop('SIGKILL')
    await Promise.race([agent.failed, expectReplication(member.name)])
    await member.start()
  }
})

it('existing streams get the replicas that were added to the bucket', async () => {
  const { b, streams, bucket, options, replicas } = await start(1)
  await (await startAgent(options)).stop()
  expect(await replicas()).toEqual([1, 1, 1])
  await streams.update('KV_config', { num_replicas: 3 })
  await eventually(async () => void (await bucket.put('scaled', '1')))
  const agent = await startAgent(options)
  onTestFinished(() => agent.stop())
  expect(await replicas()).toEqual([3, 3, 3])
  await eventually(async () => expect(await b.get('scaled')).toBe('1'))
})
