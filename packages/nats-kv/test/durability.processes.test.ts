/** The replicas and storage of the agent's streams. */
import { type NatsSite, startNatsSites } from '@joinery/test-servers'
import { jetstreamManager, StorageType } from '@nats-io/jetstream'
import { Kvm } from '@nats-io/kv'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { expect, it, onTestFinished } from 'vitest'
import { natsKvLimits, startAgent, withConnection } from '../src/index.ts'
import { agentOptions, BUCKET, eventually, expectEqual, TestSite } from './sites.ts'

async function createInMemory(connection: NatsConnection): Promise<void> {
  await new Kvm(connection).create(BUCKET, { storage: StorageType.Memory })
}

async function siteWithBucketInMemory(): Promise<[NatsSite, NatsConnection]> {
  const { leaves, remove } = await startNatsSites({ leaves: ['a'] })
  onTestFinished(remove)
  const site = leaves[0] as NatsSite
  const connection = await connect({ servers: site.url })
  onTestFinished(() => connection.close())
  await createInMemory(connection)
  return [site, connection]
}

async function configOf(connection: NatsConnection, stream: string) {
  return (await (await jetstreamManager(connection)).streams.info(stream)).config
}

it('the values of a bucket in memory stay in memory, within a limit, but its clock is stored in files', async () => {
  const [site, connection] = await siteWithBucketInMemory()
  await (await startAgent(agentOptions(site))).stop()
  const log = { storage: 'memory', max_bytes: natsKvLimits.memoryLogBytesMax }
  expect(await configOf(connection, 'REPKVOPS')).toMatchObject(log)
  expect(await configOf(connection, 'KV_config_meta')).toMatchObject({ storage: 'memory' })
  expect(await configOf(connection, 'KV_config_clock')).toMatchObject({ storage: 'file' })
})

it('an agent starts although NATS has no room for its stream in memory', async () => {
  const [site, connection] = await siteWithBucketInMemory()
  await (await startAgent(agentOptions(site, { limits: { memoryLogBytesMax: 2 ** 50 } }))).stop()
  expect(await configOf(connection, 'REPKVOPS')).toMatchObject({ storage: 'file' })
})

it('a bucket in memory is restored after its server crashed, and later writes there win', async () => {
  const { leaves, remove } = await startNatsSites({ leaves: ['a', 'b'] })
  onTestFinished(remove)
  const open = async (server: NatsSite): Promise<TestSite> => {
    await withConnection({ servers: server.url }, createInMemory)
    const site = await TestSite.open(server)
    onTestFinished(() => site.close())
    return site
  }
  const [a, before] = (await Promise.all(leaves.map(open))) as [TestSite, TestSite]
  // The new operation stream will stay far behind the position that the other site has reached in this one.
  await Promise.all(Array.from({ length: 200 }, (_, i) => before.bucket.put(`key.${i % 2}`, 'old')))
  await expectEqual(a, before)
  await before.close()
  await before.server.stop('SIGKILL')
  await before.server.start()
  const after = await open(before.server)
  await after.bucket.put('key.1', 'new')
  await eventually(async () => expect([await a.get('key.1'), await after.get('key.0')]).toEqual(['new', 'old']))
  await expectEqual(a, after)
})
