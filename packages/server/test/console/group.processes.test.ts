/** Two servers on one PostgreSQL: the console of each shows both, together or one of them. */
import { randomBytes } from 'node:crypto'
import { createClient } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase, type Database } from '@joinery/test-servers'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { PeerNetwork } from '../../src/index.ts'
import { openSocket } from '../live/harness.ts'
import { type ConsoleServer, startConsole } from './console-server.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

const secret = randomBytes(32)

async function start(): Promise<ConsoleServer> {
  const store = await postgresStore({ url: postgres.url })
  const scheduler = nodeScheduler(() => performance.now())
  const limits = { answerMsMax: 10_000, busyMsMax: 10_000 }
  const network = new PeerNetwork({ listen: 'tcp://127.0.0.1:0', secret, random: randomBytes, scheduler, limits })
  const at = await startConsole({ store, network, limits: { loadStepMs: 50 } })
  onTestFinished(async () => {
    await at.close()
    await network.close()
    await store.close()
  })
  return at
}

test('load and connections of all servers, or of one, and closing a connection anywhere', async () => {
  const [here, there] = [await start(), await start()]
  const ask = async (path: string, method = 'GET') => (await here.ask(method, path)).json
  const servers = async () => (await ask('servers')).servers as { name: string; isReachable: boolean }[]
  await expect.poll(async () => (await servers()).map(({ isReachable }) => isReachable)).toEqual([true, true])
  const [own, other] = (await servers()).map(({ name }) => name)
  const schema = defineSchema({ title: lww<string>() })
  for (const [nodeId, at] of Object.entries({ near: here, far: there })) {
    const client = createClient({ url: at.server.url, tenant: 'acme', nodeId, openSocket })
    onTestFinished(() => client.close())
    const doc = client.open(nodeId, schema)
    await doc.ready
    doc.change(({ title }) => title.set('x'))
    await doc.saved()
  }
  const nodes = async (server: string) =>
    (await ask(`connections?server=${server}`)).connections.map(({ node }: { node: string }) => node).sort()
  expect([await nodes(''), await nodes(own ?? ''), await nodes(other ?? '')]).toEqual([
    ['far', 'near'],
    ['near'],
    ['far'],
  ])
  /** Changes since the servers have started, roughly. */
  const changes = async (server: string) => {
    const { points } = await ask(`load?steps=2000&server=${server}`)
    return points.filter((point: { changes: number }) => point.changes > 0).length > 0
  }
  for (const server of ['', own, other]) await expect.poll(() => changes(server ?? '')).toBe(true)
  const [{ id }] = (await ask(`connections?server=${other}`)).connections
  expect(await ask(`connections?id=${id}`, 'DELETE')).toEqual({ isClosed: true })
  await there.close()
  await expect.poll(async () => (await ask('connections')).connections.length).toBe(1)
})
