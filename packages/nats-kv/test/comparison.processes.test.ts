// Release test: waits for many polls of the bucket.
/** Changes of a bucket that its agent is not told about: removed entries, skipped ones, and new settings. */
import { readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { DiscardPolicy, jetstreamManager } from '@nats-io/jetstream'
import { Kvm } from '@nats-io/kv'
import { nanos } from '@nats-io/transport-node'
import { afterAll, expect, it, type TestContext, vi } from 'vitest'
import { natsKvLimits, startAgent } from '../src/index.ts'
import { Follower } from '../src/nats/follower.ts'
import { entryOf } from '../src/nats/nats-bucket.ts'
import { agentOptions, eventually, expectEqual, startCluster, type TestSite } from './sites.ts'

const cluster = await startCluster()
const [a, b] = cluster.sites as [TestSite, TestSite]
const { streams } = await jetstreamManager(a.connection)
const limit = (a.connection.info?.max_payload as number) - natsKvLimits.envelopeBytes

afterAll(() => cluster.close())

async function expectValue(key: string, value: string | undefined): Promise<void> {
  await eventually(async () => expect([await a.get(key), await b.get(key)]).toEqual([value, value]))
}

async function share(key: string, value: string): Promise<void> {
  await a.bucket.put(key, value)
  await expectValue(key, value)
}

/** What `nats kv compact` does with each deleted key. */
const compact = (key: string) => streams.purge('KV_config', { filter: `$KV.config.${key}` })

it('an entry that vanishes is deleted at all sites, and a compacted deletion is not written again', async () => {
  await share('compacted', '1')
  await a.bucket.delete('compacted')
  await share('vanished', '1')
  for (const key of ['compacted', 'vanished']) await compact(key)
  await expectValue('vanished', undefined)
  expect(await a.bucket.get('compacted')).toBeNull()
  await b.bucket.put('compacted', '2')
  await expectValue('compacted', '2')
})

it('a key that is deleted and compacted while no agent runs stays deleted', async () => {
  for (const key of ['revoked', 'other']) await share(key, 'valid')
  await a.stopAgent()
  await a.bucket.delete('revoked')
  await compact('revoked')
  await a.startAgent()
  await expectValue('revoked', undefined)
  await expectEqual(a, b)
})

it('writes that the server skips for the agent are replicated, also if they add no key', async () => {
  await share('skipped', 'old')
  await a.stopAgent()
  const { read } = Follower.prototype
  const skipping = vi.spyOn(Follower.prototype, 'read').mockImplementation(async function* (this: Follower) {
    let hasCaughtUp = false
    for await (const message of read.call(this)) {
      if (!hasCaughtUp || message?.subject !== '$KV.config.skipped') yield message
      hasCaughtUp ||= (message?.info.pending ?? 0) === 0
    }
  })
  await a.startAgent()
  skipping.mockRestore()
  await a.bucket.put('skipped', 'in a gap')
  await a.bucket.put('after', '1')
  await expectValue('skipped', 'in a gap')
  await share('skipped', 'at the end')
})

it('the last writes return if a server loses them, although its sequence numbers continue', async () => {
  await share('changed', 'flushed')
  await share('flushed', '1')
  const file = join(a.server.directory, 'jetstream/$G/streams/KV_config/msgs/1.blk')
  await share('unflushed', '1')
  await share('changed', 'unflushed')
  await expectEqual(a, b)
  const { last_seq: last } = (await streams.info('KV_config')).state
  await a.server.stop()
  // A record has a header of 22 bytes before its subject.
  truncateSync(file, readFileSync(file).indexOf('$KV.config.unflushed') - 22)
  await a.server.start()
  await eventually(async () => expect(await a.get('unflushed')).toBeUndefined())
  expect((await streams.info('KV_config')).state.last_seq).toBe(last)
  await expectValue('unflushed', '1')
  await expectValue('changed', 'unflushed')
})

it('the largest value that a bucket accepts is replicated, and the limit stays', async () => {
  await expect(a.bucket.put('large', 'x'.repeat(limit + 1))).rejects.toThrow(/exceeds maximum/)
  await share('large', 'x'.repeat(limit))
  await eventually(async () => expect((await b.bucket.status()).maxValueSize).toBe(limit))
})

it('a purge of the whole stream deletes all keys', async () => {
  await streams.purge('KV_config')
  for (const key of ['large', 'other']) await expectValue(key, undefined)
})

/** Starts an agent for a bucket of its own at site a. */
async function serve(bucket: string, test: TestContext) {
  const operations = { name: bucket, subject: `${bucket}.ops`, durable: bucket }
  const agent = await startAgent(agentOptions(a.server, { bucket, operations }))
  test.onTestFinished(() => agent.stop())
  return agent
}

it('an existing bucket gets a limit for values, unless it has a lower one', async (test) => {
  const kvm = new Kvm(a.connection)
  const [open, narrow] = [await kvm.create('open'), await kvm.create('narrow', { maxValueSize: 500 })]
  for (const bucket of ['open', 'narrow']) await serve(bucket, test)
  expect((await open.status()).maxValueSize).toBe(limit)
  expect((await narrow.status()).maxValueSize).toBe(500)
})

it.concurrent.for([
  ['ttl', { max_age: nanos(600_000) }],
  ['markers', { allow_msg_ttl: true, subject_delete_marker_ttl: nanos(60_000) }],
  ['evicting', { discard: DiscardPolicy.Old, max_msgs: 1_000 }],
] as const)('an agent stops when its bucket begins to drop entries: %s', async ([bucket, change], test) => {
  const agent = await serve(bucket, test)
  await streams.update(`KV_${bucket}`, change)
  await test.expect(agent.failed).rejects.toMatchObject({ code: 'NATS_KV_BUCKET_EXPIRES' })
})

it('the marker of an expired key is a deletion, not an empty value', async () => {
  const bucket = await new Kvm(a.connection).create('marked', { ttl: 1_000, markerTTL: 60_000 })
  await bucket.put('session', 'open')
  await eventually(async () => {
    const message = await streams.getMessage('KV_marked', { last_by_subj: '$KV.marked.session' })
    expect(message?.header.get('Nats-Marker-Reason')).toBe('MaxAge')
    expect(message && entryOf('marked', message, message.header, 0)).toMatchObject({ value: undefined })
  })
})
