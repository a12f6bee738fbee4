/** The control socket: bounds, and what it does with what is none of its business. */

import { statSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { tokenControlClient } from '../src/control/control-client.ts'
import { controlLimits } from '../src/control/limits.ts'
import { nodeControlClient, nodeMetrics, serveNodeControl } from '../src/index.ts'
import { Outcomes } from '../src/outcomes.ts'
import { increment, scheduler, temporaryDirectory, testNetwork, value } from './nodes.ts'

async function started() {
  const network = testNetwork()
  const node = await network.start({ node: 'a', limits: { handOverMsMax: 50 } })
  const path = join(temporaryDirectory(), 'control')
  const lines: string[] = []
  let leaves = 0
  const control = await serveNodeControl(path, {
    node,
    metrics: nodeMetrics(),
    logger: pino({ base: null }, { write: (line: string) => void lines.push(line) }),
    wallMs: Date.now,
    onLeave: () => {
      leaves += 1
    },
  })
  return { node, path, control, lines, leaves: () => leaves, client: nodeControlClient(path) }
}

/** Posts as many bytes as it likes; answers status and code. */
function post(socketPath: string, path: string, body: string): Promise<[number | undefined, string]> {
  return new Promise((resolve, reject) => {
    const asked = request({ socketPath, method: 'POST', path }, (response) => {
      let text = ''
      response.on('data', (chunk) => {
        text += chunk
      })
      response.on('end', () => resolve([response.statusCode, (JSON.parse(text) as { code: string }).code]))
    })
    asked.on('error', reject)
    asked.end(body)
  })
}

test('reads, writes and deletes documents for who owns it', async () => {
  const { client, path, control, node, leaves } = await started()
  expect(statSync(path).mode & 0o777).toBe(0o600)
  expect(await client.set('über/page one', [increment('n', 2)])).toEqual({ changes: 1 })
  expect(await client.set('über/page one', [])).toEqual({ changes: 0 })
  expect([await client.documents(), await client.get('über/page one')]).toEqual([['über/page one'], { n: 2 }])
  expect((await client.status()).node).toBe('a')
  await client.delete('über/page one')
  expect(node.documents()).toEqual([])
  await expect(client.leave()).rejects.toMatchObject({ code: 'NODE_NOT_HANDED_OVER' })
  expect(leaves()).toBe(0)
  await client.leave({ force: true })
  expect(leaves()).toBe(1)
  await control.close()
  await expect(client.status()).rejects.toMatchObject({ code: 'NODE_NOT_RUNNING' })
})

test.each(['..', '.', 'a/../b', '%2F', '?', ' '])('a document called %j can be read and deleted', async (name) => {
  const { client, control, node } = await started()
  await client.set(name, [increment('n', 2)])
  expect([node.documents(), await client.get(name)]).toEqual([[name], { n: 2 }])
  await client.delete(name)
  expect(node.documents()).toEqual([])
  await control.close()
})

test('takes all operations of a change or none', async () => {
  const { client, node, control } = await started()
  const wrong = client.set('page', [increment('n'), { path: ['n'], of: 'pncounter', type: 'explode' }])
  await expect(wrong).rejects.toMatchObject({ name: 'NodeRefusal', code: 'OP_INVALID' })
  expect(await value(node, 'page')).toBeUndefined()
  const early = client.set('page', [{ path: ['x'], of: 'lww', set: 1, ts_unix_ns: `${Date.now() + 120_000}000000` }])
  await expect(early).rejects.toMatchObject({ code: 'CLOCK_SKEW' })
  await control.close()
})

test('takes bodies as long as they may be, and none that is longer or no array', async () => {
  const { path, control, lines } = await started()
  const fits = JSON.stringify([]).padEnd(controlLimits.bodyBytesMax)
  expect(await post(path, '/docs/page', fits)).toEqual([200, undefined])
  expect(await post(path, '/docs/page', `${fits} `)).toEqual([400, 'NODE_REQUEST_INVALID'])
  for (const body of ['', '{', '{}', '"[]"', 'null']) {
    expect(await post(path, '/docs/page', body), body).toEqual([400, 'NODE_REQUEST_INVALID'])
  }
  const long = '[{"path":["x"],"of":"lww","set":9007199254740993}]'
  expect(await post(path, '/docs/page', long)).toEqual([400, 'NODE_REQUEST_INVALID'])
  expect(await post(path, '/docs/page', long.replace(/9\d+/, '1,"ts_unix_ns":1700000000123456789'))).toEqual([
    200,
    undefined,
  ])
  expect(await post(path, '/docs/%ff', '[]')).toEqual([400, 'NODE_DOCUMENT_INVALID'])
  expect(await post(path, '/elsewhere', '[]')).toEqual([404, 'NODE_REQUEST_INVALID'])
  expect(lines).toEqual([])
  await control.close()
})

test('only so many wait for their confirmation', async () => {
  const outcomes = new Outcomes(scheduler, { replicationWaitersMax: 2 })
  const incarnation = { document: 'page', incarnation: '1' }
  const header = { actor: 'a~AAAAAAAAAAAAAAAA', first: 1, length: 2 } as never
  const waiting = [
    outcomes.replication(incarnation, header, 60_000),
    outcomes.replication({ ...incarnation, incarnation: '2' }, header, 60_000),
  ]
  expect(await outcomes.replication(incarnation, header, 60_000)).toMatchObject({ code: 'NODE_NOT_REPLICATED' })
  const told = { type: 'replicated', life: incarnation, actor: 'a~AAAAAAAAAAAAAAAA', by: 'b' } as const
  outcomes.replicated({ ...told, counter: 1 } as never)
  outcomes.replicated({ ...told, counter: 2 } as never)
  expect(await waiting[0]).toBeUndefined()
  outcomes.stop()
  expect(await waiting[1]).toMatchObject({ code: 'NODE_STOPPED' })
})

test('consistency tokens pass through the socket', async () => {
  const [a, b] = [await started(), await started()]
  const token = await tokenControlClient(a.path).set('d', [increment('n')], { replicated: false })
  const waiting = tokenControlClient(b.path).get('d', token)
  await b.node.submit('d', [await a.node.read('d', (doc) => doc.snapshot())])
  expect(await waiting).toEqual({ n: 1 })
  await expect(tokenControlClient(b.path).get('d', '')).rejects.toMatchObject({ code: 'TOKEN_INVALID' })
  await Promise.all([a.control.close(), b.control.close()])
})
