/** Purges of keys in buckets that keep several revisions. */
import { jetstreamManager } from '@nats-io/jetstream'
import { headers } from '@nats-io/transport-node'
import { afterAll, expect, it, vi } from 'vitest'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { LogEraser } from '../src/nats/log-eraser.ts'
import { eventually, expectEqual, startCluster, type TestSite } from './sites.ts'

const cluster = await startCluster()
const [a, b] = cluster.sites as [TestSite, TestSite]

afterAll(() => cluster.close())

/** Reads the stream, because `bucket.history` never ends if a purge removes a message that it is waiting for. */
async function historyOf({ connection }: TestSite, key: string): Promise<string[]> {
  const { streams } = await jetstreamManager(connection)
  const { state } = await streams.info('KV_config')
  const history: string[] = []
  for (let seq = 1; seq <= state.last_seq; seq += 1) {
    const message = await streams.getMessage('KV_config', { seq })
    if (message?.subject === `$KV.config.${key}`) history.push(message.header.get('KV-Operation') || message.string())
  }
  return history
}

async function expectHistory(site: TestSite, key: string, history: readonly string[]): Promise<void> {
  await eventually(async () => expect(await historyOf(site, key)).toEqual(history))
}

async function share(key: string): Promise<void> {
  await a.bucket.put(key, 'secret')
  await expectHistory(b, key, ['secret'])
}

it('a purge erases the history at the other site, and a deletion does not', async () => {
  await share('plain')
  await a.bucket.delete('plain')
  await expectHistory(b, 'plain', ['secret', 'DEL'])
  await a.bucket.purge('plain')
  await expectHistory(b, 'plain', ['PURGE'])
  await b.bucket.put('plain', 'again')
  for (const site of [a, b]) await expectHistory(site, 'plain', ['PURGE', 'again'])
})

it('a purge is replicated although the key was written again before the agent started', async () => {
  await share('unseen')
  await a.stopAgent()
  await a.bucket.purge('unseen')
  await a.bucket.put('unseen', 'harmless')
  await a.startAgent()
  await expectHistory(b, 'unseen', ['harmless'])
})

it('a purge that loses to a concurrent write erases what precedes that write', async () => {
  await share('raced')
  await b.stopAgent()
  await a.bucket.purge('raced')
  await b.bucket.put('raced', 'later')
  // A restarted clock continues after its reserved block, so this write wins.
  await b.startAgent()
  await expectHistory(b, 'raced', ['later'])
  await expectHistory(a, 'raced', ['PURGE', 'later'])
})

/** The bodies of all messages in the operation stream of a site. */
async function logOf({ connection }: TestSite): Promise<string> {
  const { streams } = await jetstreamManager(connection)
  const { state } = await streams.info('REPKVOPS')
  const reads = Array.from({ length: state.last_seq }, (_, i) => streams.getMessage('REPKVOPS', { seq: i + 1 }))
  return (await Promise.all(reads)).map((message) => message?.string()).join('\n')
}

async function expectErased(text: string): Promise<void> {
  for (const site of [a, b]) await eventually(async () => expect(await logOf(site)).not.toContain(text))
}

it('a purge erases earlier values from the operation streams, and keeps all other operations', async () => {
  await a.bucket.put('logged', 'confidential 1')
  await expectHistory(b, 'logged', ['confidential 1'])
  await b.bucket.put('logged', 'confidential 2')
  await b.bucket.put('neighbour', 'unrelated')
  await expectHistory(a, 'logged', ['confidential 1', 'confidential 2'])
  await a.bucket.purge('logged')
  await a.bucket.put('logged', 'public')
  await expectHistory(b, 'logged', ['PURGE', 'public'])
  await expectErased('confidential')
  for (const site of [a, b]) expect(await logOf(site)).toMatch(/unrelated.*public/s)
})

it('a purged value that arrives late is erased from the operation streams', async () => {
  const operation = { op: 'put', bucket: 'config', key: 'logged', value: 'confidential 3', ts: 1, node_id: 'c' }
  await a.connection.request('rep.kv.ops', JSON.stringify(operation))
  await share('after.late')
  await expectErased('confidential')
})

it('the rest of a batch with a purged value is kept, and an agent that stops erases after its next start', async () => {
  const item = { op: 'put', bucket: 'config', ts: 1, node_id: 'c', revision: 1 }
  const batch = [
    { ...item, key: 'batched', value: 'confidential 4' },
    { ...item, key: 'companion', value: 'bystander' },
  ]
  const format = headers()
  format.set('Joinery-Format', '2')
  await a.connection.request('rep.kv.ops', JSON.stringify(batch), { headers: format, timeout: patienceMs })
  await expectHistory(b, 'batched', ['confidential 4'])
  await a.stopAgent()
  const stalled = vi.spyOn(LogEraser.prototype, 'erase').mockReturnValue(new Promise(() => {}))
  await a.startAgent()
  await a.bucket.purge('batched')
  await eventually(async () => expect(stalled.mock.calls.filter(([{ key }]) => key === 'batched')).toHaveLength(2))
  for (const site of [a, b]) await site.stopAgent()
  stalled.mockRestore()
  for (const site of [a, b]) await site.startAgent()
  await expectErased('confidential')
  for (const site of [a, b]) await eventually(async () => expect(await logOf(site)).toContain('bystander'))
})

it('a purge arrives as a deletion in a bucket that permits no purges', async () => {
  await share('kept')
  const { streams } = await jetstreamManager(b.connection)
  await streams.update('KV_config', { allow_rollup_hdrs: false, deny_purge: true })
  await a.bucket.purge('kept')
  await expectHistory(b, 'kept', ['secret', 'DEL'])
  await expectEqual(a, b)
})
