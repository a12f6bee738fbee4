/** The replicas and storage of the agent's streams. */
import { type NatsSite, startNatsSites } from '@joinery/test-servers'
import { jetstreamManager, StorageType } from '@nats-io/jetstream'
import { Kvm } from '@nats-io/kv'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { expect, it, onTestFinished } from 'vitest'
import { natsKvLimits, startAgent } from '../src/index.ts'
import { agentOptions, BUCKET } from './sites.ts'

async function siteWithBucketInMemory(): Promise<[NatsSite, NatsConnection]> {
  const { leaves, remove } = await startNatsSites({ leaves: ['a'] })
  onTestFinished(remove)
  const site = leaves[0] as NatsSite
  const connection = await connect({ servers: site.url })
  onTestFinished(() => connection.close())
  await new Kvm(connection).create(BUCKET, { storage: StorageType.Memory })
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
