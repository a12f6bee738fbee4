/** Purges of keys in buckets that keep several revisions. */
import { jetstreamManager } from '@nats-io/jetstream'
import { afterAll, expect, it } from 'vitest'
import { eventually, expectEqual, startCluster, type TestSite } from './sites.ts'

const cluster = await startCluster()
const [a, b] = cluster.sites as [TestSite, TestSite]
for (const { connection } of [a, b]) {
  await (await jetstreamManager(connection)).streams.update('KV_config', { max_msgs_per_subject: 5 })
}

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

it('a purge arrives as a deletion in a bucket that permits no purges', async () => {
  await share('kept')
  const { streams } = await jetstreamManager(b.connection)
  await streams.update('KV_config', { allow_rollup_hdrs: false, deny_purge: true })
  await a.bucket.purge('kept')
  await expectHistory(b, 'kept', ['secret', 'DEL'])
  await expectEqual(a, b)
})
