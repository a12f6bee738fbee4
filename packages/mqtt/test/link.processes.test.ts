/** The client SDK through a real broker. */
import { defineSchema, gCounter, text } from '@joinery/core'
import type { MqttClient } from 'mqtt'
import { expect, test } from 'vitest'
import { mqttSocket } from '../src/index.ts'
import { startPlant, tenant } from './plant.ts'

const schema = defineSchema({ count: gCounter(), log: text() })
const through = (mqtt: MqttClient, device: string) => ({ openSocket: mqttSocket(mqtt, { tenant, device }) })
const KILLS = process.env.JOINERY_SOAK ? 30 : 3

test('a large document passes small packets and two agents, and roles hold', async () => {
  const plant = await startPlant({ settings: ['max_packet_size 1024', 'max_queued_messages 50'] })
  const [auth, readOnly] = [await plant.key(), await plant.key('--role', 'reader')]
  await Promise.all([plant.agent(), plant.agent(undefined, { nodeId: 'second' })])
  const { mqtt, send } = await plant.device([], { protocolVersion: 4 })
  await send('joinery/1/acme/a/up', 'junk')
  const doc = plant.client({ auth, ...through(mqtt, 'a') }).open('d', schema)
  await doc.ready
  const content = Array.from({ length: 120_000 }, (_, i) => i).join()
  doc.change((root) => root.log.append(content))
  await doc.saved()
  const copy = plant.client({ auth: readOnly, ...through(mqtt, 'b') }).open('d', schema)
  await copy.loaded
  expect([copy.root.log.toString() === content, copy.access.role]).toEqual([true, 'reader'])
  const stranger = plant.client(through(mqtt, 'c'))
  await expect.poll(() => stranger.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
})

test(`each saved change is stored once while the broker is killed ${KILLS} times`, async () => {
  const plant = await startPlant()
  const agent = await plant.agent()
  await plant.agent('total -> meter count type=gCounter', { nodeId: 'mapper' })
  const { mqtt } = await plant.device()
  const doc = plant.client(through(mqtt, 'a')).open('d', schema)
  const page = plant.client()
  const [copy, meter] = [page.open('d', schema), page.open('meter', schema)]
  const publish = mqtt.publish.bind(mqtt)
  let [messages, toDrop, count, log] = [0, 0, 0, '']
  mqtt.publish = (topic, payload) => {
    if (toDrop-- > 0) return mqtt
    if (++messages % 3 === 0) publish(topic, payload)
    return publish(topic, payload)
  }
  const edit = () => {
    log += `${++count},`
    doc.change((root) => {
      root.count.increment()
      root.log.append(`${count},`)
    })
    publish('total', `${1000 + count}`)
  }
  await doc.loaded
  for (let round = 0; round < KILLS; round += 1) {
    const editing = setInterval(edit, 5)
    try {
      toDrop = 1 + (round % 3)
      const goal = count + 10 + ((round * 7) % 20)
      await expect.poll(() => copy.root.count.value).toBeGreaterThan(goal)
      await plant.broker.kill()
      await plant.broker.start()
    } finally {
      clearInterval(editing)
    }
    await doc.saved()
    await expect.poll(copy.toJSON).toEqual({ count, log })
  }
  publish('total', `${1000 + count}`, { retain: true })
  await expect.poll(() => meter.root.count.value).toBe(1000 + count)
  expect(agent.metric('link_errors_total')).toBeGreaterThan(0)
  await expect.poll(() => agent.metric('links')).toBe(1)
})
