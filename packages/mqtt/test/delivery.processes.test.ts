/** A message of QoS 1 reaches its document whatever happens to the agent. */
import { join } from 'node:path'
import { defineSchema, gCounter, lww, orMap } from '@joinery/core'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { startProxy } from '../../client/test/support/proxy.ts'
import { startAgent } from '../src/agent.ts'
import { parseMap } from '../src/map/parse-map.ts'
import { startPlant, tenant } from './plant.ts'

const RULES = 'leak/+ -> d leaks[$1]\ncycles -> d cycles type=gCounter'
const schema = defineSchema({ leaks: orMap(lww()), cycles: gCounter() })

/** Starts an agent whose lines can be cut, and whose store can be made to hang. Both together are a crash. */
async function startFragile(plant: Awaited<ReturnType<typeof startPlant>>, protocolVersion: 4 | 5) {
  const [toBroker, toServer] = [
    await startProxy(plant.broker.port),
    await startProxy(Number(new URL(plant.server.url).port)),
  ]
  onTestFinished(() => Promise.all([toBroker.close(), toServer.close()]).then(() => {}))
  const real = await openStore(parseStoreUrl(`sqlite:${join(plant.directory, 'agent')}`))
  const disk = { isDead: false }
  const store = new Proxy(real, {
    get(_, name: keyof Store) {
      const member: unknown = real[name]
      if (typeof member !== 'function') return member
      const fails = disk.isDead && (name === 'setValue' || name === 'commit')
      return fails ? () => Promise.reject(new Error('the disk has failed')) : member.bind(real)
    },
  })
  const agent = await startAgent({
    broker: { protocol: 'mqtt', host: '127.0.0.1', port: Number(new URL(toBroker.url).port), protocolVersion },
    server: toServer.url,
    tenant,
    nodeId: 'agent',
    map: { rules: parseMap(RULES), store, auth: undefined },
    relay: false,
    insecure: false,
    logger: { info() {}, warn() {} },
  })
  onTestFinished(() => (disk.isDead ? undefined : agent.stop()))
  await expect.poll(agent.trouble).toBeUndefined()
  toServer.cut()
  await expect.poll(agent.trouble).toBeDefined()
  const received = (count: number) => expect.poll(agent.metrics).toContain(`joinery_mqtt_messages_total ${count}\n`)
  return { agent, disk, toBroker, real, received }
}

test.each([4, 5] as const)(
  'protocol level %i: a crash loses no message, whether or not it was stored',
  async (level) => {
    const plant = await startPlant()
    const { agent, disk, toBroker, real, received } = await startFragile(plant, level)
    const { send } = await plant.device()
    for (const total of [10, 3]) await send('cycles', total)
    // The broker of level 4 sends only 20 messages ahead, so the totals have been acknowledged after these.
    for (let room = 0; room < 30; room += 1) await send(`leak/${room}`, true)
    await received(32)
    await expect.poll(async () => JSON.stringify(await real.values('mqtt/backlog/'))).toContain('totals')
    disk.isDead = true
    await send('leak/cellar', true)
    await received(33)
    toBroker.cut()
    await expect(agent.stop()).rejects.toMatchObject({ code: 'CLIENT_UNSENT' })
    await plant.agent(RULES, { broker: { protocolVersion: level } })
    const doc = plant.client().open('d', schema)
    await expect.poll(() => [doc.root.leaks.keys().length, doc.root.cycles.value]).toEqual([31, 13])
  },
)

test('totals of QoS 0 that wait for the server outlast a stop, and are counted once', async () => {
  const plant = await startPlant()
  const { agent, received } = await startFragile(plant, 5)
  const { mqtt, send } = await plant.device()
  for (const total of [10, 3]) await mqtt.publishAsync('cycles', `${total}`)
  await received(2)
  await agent.stop()
  const next = await plant.agent(RULES)
  const doc = plant.client().open('d', schema)
  await expect.poll(() => doc.root.cycles.value).toBe(13)
  await next.stop()
  await plant.agent(RULES)
  await send('cycles', 4)
  await expect.poll(() => doc.root.cycles.value).toBe(14)
})

test("a burst of QoS 1 that exceeds the broker's queue arrives whole", async () => {
  const plant = await startPlant()
  await plant.agent(RULES)
  const { send } = await plant.device()
  await Promise.all(Array.from({ length: 3_000 }, (_, room) => send(`leak/${room}`, true)))
  const doc = plant.client().open('d', schema)
  await expect.poll(() => doc.root.leaks.keys().length).toBe(3_000)
})

test('the session ends the subscriptions of removed rules', async () => {
  const plant = await startPlant()
  await (await plant.agent('leak/# -> other leaks[$1]')).stop()
  const agent = await plant.agent(RULES)
  const { send } = await plant.device()
  await send('leak/cellar', true)
  await send('cycles', 1)
  const doc = plant.client().open('d', schema)
  await expect.poll(doc.toJSON).toMatchObject({ leaks: { cellar: true }, cycles: 1 })
  expect(agent.metric('messages_total')).toBe(2)
})
