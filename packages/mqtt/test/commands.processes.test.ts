/** What devices are told, and how their reports meet people's edits. */
import { defineSchema, lww, orMap, struct } from '@joinery/core'
import { expect, test } from 'vitest'
import { startPlant } from './plant.ts'

const LAMPS = `
  z/#     -> home lamps[$1].level json=brightness as=number except=z/bridge/#,z/#/get
  z/#/set <- home lamps[$1].level json=brightness as=number
  z/#/set <- home lamps[$1].state json=state
  temp    -> home temp`
const home = defineSchema({ lamps: orMap(struct({ level: lww(), state: lww() })), temp: lww() })

test('a late confirmation is not written, and any other report is', async () => {
  const plant = await startPlant()
  const agent = await plant.agent(LAMPS)
  const { send, heard } = await plant.device(['z/#'])
  const doc = plant.client().open('home', home)
  await doc.loaded
  const seen: unknown[] = []
  doc.subscribe(({ origin }) => origin === 'remote' && seen.push(doc.toJSON().lamps?.desk?.level))
  for (const [i, level] of [50, 100].entries()) {
    doc.change(({ lamps }) => lamps.open('desk').level.set(level))
    await expect.poll(() => [heard.length, agent.metric('published_total')]).toEqual([i + 1, i + 1])
  }
  await send('z/desk', '{"brightness":50}')
  await expect.poll(() => agent.metric('messages_total')).toBe(1)
  // The lamp cannot reach 100.
  await send('z/desk', '{"brightness":80}')
  await expect.poll(() => seen).toEqual([80])
})

test('members of one topic share a message, and # matches names with slashes, but no commands or exceptions', async () => {
  const plant = await startPlant()
  await plant.agent(LAMPS)
  const { send, heard } = await plant.device(['z/#'])
  const doc = plant.client().open('home', home)
  await send('z/hall/set', '{"brightness":1}')
  await send('z/hall/get', '{"brightness":1}')
  await send('z/bridge/info/hall', '{"brightness":1}')
  await send('z/kitchen/ceiling', '{"brightness":2}')
  await expect.poll(() => doc.toJSON().lamps).toEqual({ 'kitchen/ceiling': { level: 2 } })
  doc.change(({ lamps }) => {
    lamps.open('kitchen/ceiling').level.set(3)
    lamps.open('kitchen/ceiling').state.set('ON')
  })
  await expect.poll(() => heard).toEqual(['z/kitchen/ceiling/set {"brightness":3,"state":"ON"}'])
})

test('a retained message keeps the members that were not edited', async () => {
  const plant = await startPlant()
  const agent = await plant.agent('config <- d interval json=interval retain\nconfig <- d alarm json=alarm retain')
  const doc = plant.client().open('d', defineSchema({ interval: lww(), alarm: lww() }))
  await doc.loaded
  for (const [i, field] of (['interval', 'alarm'] as const).entries()) {
    doc.change((root) => root[field].set(i))
    await expect.poll(() => agent.metric('published_total')).toBe(i + 1)
  }
  const { heard } = await plant.device(['config'])
  await expect.poll(() => heard).toEqual(['config {"alarm":1,"interval":0}'])
})

test('a value over which the broker disconnects is given up, and the others are published', async () => {
  const plant = await startPlant({ settings: ['max_packet_size 1024'] })
  const agent = await plant.agent('sign/+ <- d signs[$1] retain', { broker: { protocolVersion: 4 } })
  const { heard } = await plant.device(['sign/+'])
  const doc = plant.client().open('d', defineSchema({ signs: orMap(lww()) }))
  await doc.loaded
  doc.change(({ signs }) => {
    signs.open('a').set('x'.repeat(2_000))
    signs.open('b').set('fits')
  })
  await expect.poll(() => [heard, agent.trouble()]).toEqual([['sign/b fits'], undefined])
  const errors = agent.metric('broker_errors_total')
  doc.change(({ signs }) => signs.open('a').set('fits too'))
  await expect.poll(() => heard).toContain('sign/a fits too')
  expect(agent.metric('broker_errors_total')).toBe(errors)
})

test.each([4, 5] as const)('protocol level %i: a kept session has what was missed, but spares edits', async (level) => {
  const plant = await startPlant()
  const options = { broker: { protocolVersion: level } }
  const start = () => plant.agent('leak -> d leak\nmode <-> d mode', options)
  const first = await start()
  const { send, heard } = await plant.device(['mode'])
  const doc = plant.client().open('d', defineSchema({ leak: lww(), mode: lww() }))
  await send('leak', true)
  await expect.poll(doc.toJSON).toEqual({ leak: true })
  // Dismissing one alarm must not hide the next.
  doc.change(({ leak }) => leak.set(false))
  await first.stop()
  await send('mode', 'old')
  await send('leak', true)
  doc.change(({ mode }) => mode.set('edited'))
  await doc.saved()
  await start()
  await expect.poll(doc.toJSON).toEqual({ leak: true, mode: 'edited' })
  // The agent drops a report that arrives before it has finished publishing the edit, so the device keeps reporting.
  await expect.poll(() => heard).toContain('mode edited')
  await expect.poll(() => send('mode', 'live').then(doc.toJSON)).toEqual({ leak: true, mode: 'live' })
})

test('a spike of a meter is taken back and logged', async () => {
  const plant = await startPlant()
  await plant.agent('m -> d kWh type=total')
  const { send } = await plant.device()
  const doc = plant.client().open('d', defineSchema({ kWh: lww() }))
  for (const total of [41.4, 550, 41.5]) {
    await send('m', total)
    await expect.poll(() => doc.root.kWh.value).toBe(total)
  }
  expect(plant.warnings).toMatchObject([{ topic: 'm', reason: expect.stringContaining('taken back') }])
})

test('a message that the broker returns to the agent is not taken for a report', async () => {
  const plant = await startPlant()
  const agent = await plant.agent('mode <-> d mode\nping -> d ping')
  const { mqtt, send } = await plant.device(['mode'])
  const returned = new Promise((resolve) => {
    mqtt.on('message', (topic, payload, { properties = {} }) =>
      resolve(mqtt.publishAsync(topic, payload, { properties })),
    )
  })
  const doc = plant.client().open('d', defineSchema({ mode: lww(), ping: lww() }))
  await doc.loaded
  doc.change(({ mode }) => mode.set('eco'))
  await returned
  await send('ping', 1)
  await expect.poll(() => doc.root.ping.value).toBe(1)
  expect(agent.metric('messages_total')).toBe(1)
})

test('a device that missed the last command shows as it is', async () => {
  const plant = await startPlant()
  await plant.agent(LAMPS)
  const { send, heard } = await plant.device(['z/#'])
  const doc = plant.client().open('home', home)
  await doc.loaded
  for (const [i, level] of [255, 0].entries()) {
    doc.change(({ lamps }) => lamps.open('desk').level.set(level))
    await expect.poll(() => heard.length).toBe(i + 1)
  }
  await send('z/desk', '{"brightness":255}')
  await expect.poll(() => doc.toJSON().lamps).toEqual({ desk: { level: 255 } })
})

test.each([4, 5] as const)(
  'protocol level %i: an edit keeps what a device changed in the same payload',
  async (level) => {
    const plant = await startPlant()
    const rules = 'config <-> d min json=min retain\nconfig <-> d max json=max retain'
    const start = () => plant.agent(rules, { broker: { protocolVersion: level } })
    const { send, heard } = await plant.device(['config'])
    const doc = plant.client().open('d', defineSchema({ min: lww(), max: lww() }))
    await send('config', '{"min":5,"max":20}', true)
    const first = await start()
    await expect.poll(doc.toJSON).toEqual({ min: 5, max: 20 })
    await first.stop()
    await send('config', '{"min":7,"max":20}', true)
    doc.change(({ max }) => max.set(25))
    await doc.saved()
    await start()
    await expect.poll(() => [heard, doc.toJSON()]).toEqual([['config {"max":25,"min":7}'], { min: 7, max: 25 }])
  },
)
