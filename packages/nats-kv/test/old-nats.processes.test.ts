/** Servers before NATS 2.11, and the streams that agents wrote on them. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { startNatsSites } from '@joinery/test-servers'
import { jetstreamManager } from '@nats-io/jetstream'
import { expect, it, onTestFinished } from 'vitest'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { openBucket, startAgent, withConnection } from '../src/index.ts'
import { agentOptions, BUCKET, eventually } from './sites.ts'

it.each(['2.9.10', '2.10.29'])('an agent refuses NATS %s', async (version) => {
  const server = createServer((socket) => {
    socket.write(`INFO ${JSON.stringify({ version, max_payload: 1_048_576 })}\r\n`)
    socket.once('data', () => socket.write('PONG\r\n'))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const url = `nats://127.0.0.1:${(server.address() as AddressInfo).port}`
  const refusal = { code: 'NATS_KV_SERVER_OLD', message: expect.stringContaining(version) }
  await expect(startAgent(agentOptions({ name: 'a', url }))).rejects.toMatchObject(refusal)
})

it('an operation that waits on the subject of a site, as on NATS 2.9, reaches the other site', async () => {
  const { leaves, remove } = await startNatsSites({ leaves: ['a', 'b'] })
  onTestFinished(remove)
  for (const { name, url } of leaves) {
    await withConnection({ servers: url }, async (connection) => {
      const { streams } = await jetstreamManager(connection)
      await streams.add({ name: 'REPKVOPS', subjects: ['rep.kv.ops', 'rep.kv.ops.site.*'] })
      const operation = { op: 'put', bucket: BUCKET, key: name, value: 'waited', ts: 1, node_id: 'earlier' }
      await connection.request(`rep.kv.ops.site.${name}`, JSON.stringify(operation), { timeout: patienceMs })
    })
  }
  for (const leaf of leaves) {
    const agent = await startAgent(
      agentOptions(leaf, { reconcile: { onStart: false, onReconnect: false, everyMs: 0 } }),
    )
    onTestFinished(() => agent.stop())
  }
  for (const { name, url } of leaves) {
    await withConnection({ servers: url }, async (connection) => {
      const { streams } = await jetstreamManager(connection)
      const other = name === 'a' ? 'b' : 'a'
      const bucket = await openBucket(connection, BUCKET)
      await eventually(async () => expect((await bucket.get(other))?.string()).toBe('waited'))
      // Only the original has no revision, unlike the copy that the search for other sites publishes.
      const first = await streams.getMessage('REPKVOPS', { seq: 2, next_by_subj: `rep.kv.ops.from.${other}` })
      expect(first?.header.has('Joinery-Revision')).toBe(false)
    })
  }
})
