/** Which retained messages are news to an agent that connects. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { defineSchema, gCounter, lww } from '@joinery/core'
import { expect, test } from 'vitest'
import { startPlant } from './plant.ts'

const MAP = 'target <-> d target retain\nn -> d n type=gCounter\nstat -> d on\ncmnd <- d on\ntemp -> d temp'
const schema = defineSchema({ target: lww(), n: gCounter(), on: lww(), temp: lww() })

test.each([4, 5] as const)('protocol level %i: only new retained values count after a restart', async (level) => {
  const plant = await startPlant()
  const start = () => plant.agent(MAP, { broker: { protocolVersion: level } })
  const first = await start()
  const { send } = await plant.device()
  const doc = plant.client().open('d', schema)
  await doc.loaded
  doc.change((root) => root.target.set(20))
  doc.change((root) => root.on.set('OFF'))
  await expect.poll(() => first.metric('published_total')).toBe(2)
  await send('target', 25)
  await send('stat', 'OFF', true)
  await send('temp', 1, level === 5)
  await send('temp', 2)
  await send('n', 200, true)
  await send('n', 5)
  await expect.poll(() => doc.root.n.value).toBe(205)
  await first.stop()
  await send('stat', 'ON', true)
  const second = await start()
  await send('n', 6)
  await expect.poll(doc.toJSON).toMatchObject({ target: 25, n: 206, on: 'ON', temp: 2 })
  doc.change((root) => root.target.set(''))
  await expect.poll(() => second.metric('unpublished_total')).toBe(1)
  await send('target', 7, true)
  await expect.poll(() => doc.root.target.value).toBe(7)
})

test('an agent with an empty store recognizes the values that it wrote', async () => {
  const plant = await startPlant()
  const { send } = await plant.device()
  const doc = plant.client().open('d', schema)
  for (const temp of [1, 2]) {
    await send('temp', temp, true)
    const agent = await plant.agent(MAP)
    await expect.poll(doc.toJSON).toEqual({ temp })
    await agent.stop()
    for (const name of ['agent', 'agent.fence']) rmSync(join(plant.directory, name))
  }
})

test('more retained messages arrive than the broker queues at QoS 1', async () => {
  const plant = await startPlant()
  const { send } = await plant.device()
  for (let i = 0; i < 3000; i += 1) await send(`t/${i}`, i, true)
  const agent = await plant.agent('t/+ -> d temp')
  await expect.poll(() => agent.metric('messages_total')).toBe(3000)
})
