/** Mapped topics, with the map files of the guide. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineSchema, ewFlag, gCounter, lww, orMap, pnCounter, struct, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { codeBlocks } from '../../../scripts/vitest/guides.ts'
import { serverApi } from '../../cli/src/remote/server-api.ts'
import { serve, temporaryDirectory } from '../../cli/test/joinery.ts'
import { startPlant, startPlantWith } from './plant.ts'

const [PLANT, HOME] = codeBlocks('docs/guides/mqtt.md', 'text')
const schema = defineSchema({ temp: lww(), cycles: gCounter(), target: lww(), notes: text() })

test.each([4, 5] as const)('protocol level %i: edits survive echoes, retained values and restarts', async (level) => {
  const plant = await startPlant()
  const start = () => plant.agent(PLANT, { broker: { protocolVersion: level } })
  const { send, heard } = await plant.device(['plant/+/target'])
  const doc = plant.client().open('plant/a', schema)
  await send('plant/a/temp', 20, true)
  await send('plant/a/target', 1, true)
  await send('plant/a/cycles', 10, true)
  const first = await start()
  await send('plant/a/temp', 'nan')
  await send('plant/a/cycles', 50)
  await expect.poll(doc.toJSON).toMatchObject({ temp: 20, target: 1, cycles: 50 })
  expect(plant.warnings).toMatchObject([{ topic: 'plant/a/temp', code: 'MQTT_VALUE' }])
  doc.change((root) => root.notes.append('a field that no rule names'))
  doc.change((root) => root.target.set(2))
  await expect.poll(() => first.metric('published_total')).toBe(1)
  await send('plant/a/cycles', 51)
  await expect.poll(() => doc.root.cycles.value).toBe(51)
  expect(first.metric('messages_total')).toBe(6)
  await first.stop()

  doc.change((root) => root.target.set(3))
  await doc.saved()
  await send('plant/a/temp', 22, true)
  await start()
  await send('plant/a/cycles', 4)
  await expect.poll(doc.toJSON).toMatchObject({ temp: 22, target: 3, cycles: 55 })
  for (const total of [4, 6, 4, 7]) await send('plant/a/cycles', total)
  await expect.poll(() => doc.root.cycles.value).toBe(58)
  await expect.poll(() => heard).toEqual(['plant/a/target 2', 'plant/a/target 3'])

  await plant.broker.kill()
  await plant.broker.start()
  const late = await plant.device(['plant/+/target'])
  await expect.poll(() => late.heard).toEqual(['plant/a/target 3'])
})

test('Tasmota, Zigbee2MQTT and Shelly', async () => {
  const plant = await startPlant()
  const agent = await plant.agent(HOME)
  const { send, heard } = await plant.device(['cmnd/#', '+/+/set', '+/command/+'])
  const things = orMap(struct({ on: lww(), level: lww(), Wh: pnCounter(), online: lww() }))
  const doc = plant.client().open('home', defineSchema({ plugs: things, lamps: things, relays: things }))
  await send('tele/p/SENSOR', '{"Time":"2025-01-01T10:00:00","ENERGY":{"Total":3.185,"Power":45}}')
  await send('tele/p/LWT', 'Online', true)
  await send('stat/p/POWER', 'OFF')
  await send('zigbee2mqtt/Küche 1', '{"brightness":254,"linkquality":87,"state":"ON"}')
  await send('zigbee2mqtt/door', '{"contact":true}')
  await send('shelly1/status/switch:0', '{"id":0, "source":"init", "output":true}')
  await expect.poll(doc.toJSON).toMatchObject({
    plugs: { p: { Wh: 3185, online: true, on: false } },
    lamps: { 'Küche 1': { level: 254 } },
    relays: { shelly1: { on: true } },
  })
  doc.change(({ plugs, lamps, relays }) => {
    for (const key of ['p', '#']) plugs.open(key).on.set(true)
    plugs.open('p').online.set(false)
    lamps.open('Küche 1').level.set(9)
    relays.open('shelly1').on.set(false)
  })
  const commands = ['cmnd/p/POWER ON', 'shelly1/command/switch:0 off', 'zigbee2mqtt/Küche 1/set {"brightness":9}']
  await expect.poll(() => agent.metric('published_total')).toBe(3)
  expect(plant.warnings).toMatchObject([{ code: 'MQTT_TOPIC' }])
  await agent.stop()
  const second = await plant.agent(HOME)
  await expect.poll(() => second.metric('ignored_total'), { message: 'the retained value' }).toBe(1)
  await second.stop()
  await expect.poll(() => heard.toSorted()).toEqual(commands)
})

test('values wait for the server, across a restart, and a second agent does not count twice', async () => {
  const plant = await startPlant()
  const first = await plant.agent(PLANT)
  const { send } = await plant.device()
  await plant.server.stop()
  for (let i = 1; i <= 50; i += 1) await send('plant/a/temp', i)
  await expect.poll(() => first.metric('messages_total')).toBe(50)
  await expect.poll(() => first.trouble()?.code).toBe('MQTT_SERVER')
  await first.stop()
  await plant.restartServer()
  await plant.agent(PLANT)
  const doc = plant.client().open('plant/a', schema)
  await expect.poll(doc.toJSON).toEqual({ temp: 50 })
  await send('plant/a/cycles', 5)
  await expect.poll(() => doc.root.cycles.value).toBe(5)
  const second = await plant.agent(PLANT, { nodeId: 'second' })
  await send('plant/a/cycles', 7)
  await expect.poll(() => [doc.root.cycles.value, second.metric('rejected_total')]).toEqual([7, 1])
})

test('a restricted key; new, forbidden and deleted documents', async () => {
  const plant = await startPlant()
  const owner = await plant.key()
  const client = plant.client({ auth: owner })
  const auth = await plant.key('--role', 'writer', '--documents', 'plant/*')
  const agent = await plant.agent(`${PLANT}\nother -> other temp`, { auth })
  const { send, heard } = await plant.device(['plant/+/target'])
  // A value that arrives while the agent is requesting the document is written first, and then refused.
  const dropped = () => agent.metric('refused_total') + agent.metric('rejected_total')
  await send('other', 1)
  const doc = client.open('plant/new', schema)
  await doc.loaded
  doc.change((root) => root.target.set('eco'))
  await expect.poll(() => heard).toEqual(['plant/new/target eco'])
  await expect.poll(dropped).toBe(1)
  await send('plant/b/temp', 1)
  await expect.poll(client.open('plant/b', schema).toJSON).toEqual({ temp: 1 })
  await client.delete('plant/new')
  await expect.poll(() => agent.metric('refused_documents')).toBe(2)
  await send('plant/new/temp', 1)
  await expect.poll(dropped).toBe(2)
  const api = serverApi({ url: plant.server.url, tenant: 'acme', key: owner, json: true })
  await api.send('PUT', '/v1/docs/plant%2Fnew', { type: 'doc', value: {} })
  const again = plant.client({ auth: owner }).open('plant/new', schema)
  await expect.poll(() => send('plant/new/temp', 2).then(again.toJSON)).toEqual({ temp: 2 })
})

/** Starts a server that refuses the agent's changes to `target`. */
function startLockedPlant() {
  const policy = join(temporaryDirectory(), 'policy.mjs')
  const isLocked = "r.principal.node === 'agent' && r.fields?.includes('target')"
  writeFileSync(policy, `export const policy = (r) => ${isLocked} ? 'locked' : true`)
  return startPlantWith((args) => serve([...args, '--policy', policy]))
}

test('totals behind a refused reset count once, and those behind an unsaved change survive a stop', async () => {
  const plant = await startLockedPlant()
  const agent = await plant.agent(
    'm -> d cycles json=n type=gCounter\nm -> d target json=target\nm -> d temp json=temp',
  )
  const { send } = await plant.device()
  const doc = plant.client().open('d', schema)
  const sendWhileServerPauses = async (...messages: object[]) => {
    await expect.poll(() => agent.metric('pending')).toBe(0)
    plant.server.child.kill('SIGSTOP')
    try {
      for (const message of messages) {
        const written = agent.metric('written_total')
        await send('m', JSON.stringify(message))
        await expect.poll(() => agent.metric('written_total')).toBeGreaterThan(written)
      }
    } finally {
      plant.server.child.kill('SIGCONT')
    }
  }
  await send('m', '{"n":100}')
  await expect.poll(() => doc.root.cycles.value).toBe(100)
  await sendWhileServerPauses({ n: 2, target: 1 }, { n: 5, temp: 1 })
  await expect.poll(() => doc.root.temp.value).toBe(1)
  await sendWhileServerPauses({ n: 6, temp: 2 }, { n: 7, temp: 3 })
  await agent.stop()
  await expect.poll(doc.toJSON).toMatchObject({ cycles: 107, temp: 3 })
  expect(agent.metric('refused_total')).toBe(1)
})

test('keys that fit no topic are logged and counted', async () => {
  const plant = await startPlant()
  const agent = await plant.agent('+/set <- d on[$1]\nroom/+/set <- d on[room/$1]')
  const { heard } = await plant.device(['#'])
  const doc = plant.client().open('d', defineSchema({ on: orMap(lww()) }))
  const invalid = ['a/b', '/', '', '+', 'a\nb', '$a', 'a'.repeat(201)]
  await doc.loaded
  doc.change((root) => {
    for (const key of [...invalid, 'a', 'room/b']) root.on.open(key).set(1)
  })
  await expect.poll(() => heard.toSorted()).toEqual(['a/set 1', 'room/b/set 1'])
  expect(agent.metric('unpublished_total')).toBe(invalid.length)
  expect(plant.warnings).toMatchObject(invalid.map(() => ({ code: 'MQTT_TOPIC', document: 'd', line: 1 })))
})

test('a refused change does not block later ones, and sends nothing to the device', async () => {
  const plant = await startLockedPlant()
  const agent = await plant.agent(PLANT)
  const { send, heard } = await plant.device(['plant/+/target'])
  const doc = plant.client().open('plant/a', schema)
  await doc.loaded
  doc.change((root) => root.target.set(1))
  await expect.poll(() => agent.metric('published_total')).toBe(1)
  await send('plant/a/target', 2)
  await expect.poll(() => agent.metric('refused_total')).toBe(1)
  await send('plant/a/temp', 3)
  await expect.poll(doc.toJSON).toEqual({ target: 1, temp: 3 })
  await expect.poll(() => heard).toEqual(['plant/a/target 1'])
})

test('flags and counters in maps, and a document per topic', async () => {
  const count = process.env.JOINERY_SOAK ? 500 : 20
  const plant = await startPlant()
  const agent = await plant.agent('on/+ <-> d on[$1] type=ewFlag\nn/+ -> d sums[all] type=pnCounter\nn/+ -> n/$1 value')
  const { send, heard } = await plant.device(['on/+'])
  const doc = plant.client().open('d', defineSchema({ on: orMap(ewFlag()), sums: orMap(pnCounter()) }))
  await send('on/a', 'ON')
  for (let i = 0; i < count; i += 1) await send(`n/${i}`, 2.5)
  await expect.poll(doc.toJSON).toMatchObject({ on: { a: true }, sums: { all: 2 * count } })
  doc.change((root) => root.on.open('a').disable())
  await expect.poll(() => heard).toEqual(['on/a false'])
  await expect.poll(() => [agent.metric('written_total'), agent.metric('pending')]).toEqual([2 * count + 1, 0])
  expect(plant.warnings).toEqual([])
})
