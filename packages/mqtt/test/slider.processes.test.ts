// Release test: a thousand drags in real time.
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { defineSchema, lww, orMap, struct } from '@joinery/core'
import { seededRandom } from '@joinery/testing'
import { expect, onTestFinished, test } from 'vitest'
import { pace } from '../../../scripts/vitest/pace.ts'
import { until } from '../../../scripts/vitest/until.ts'
import { startPlant } from './plant.ts'

const [LAMPS, DRAGS_PER_LAMP] = [50, 20]
const RULES = `
  z/+     -> home lamps[$1].level json=brightness as=number
  z/+/set <- home lamps[$1].level json=brightness as=number
  z/+     -> home lamps[$1].ping  json=ping`
const home = defineSchema({ lamps: orMap(struct({ level: lww(), ping: lww() })) })

/** Returns a function that runs tasks in order, each after a random delay. */
function laggard(seed: number, msMax: number): (task: () => unknown) => Promise<unknown> {
  const random = seededRandom(seed)
  let last: Promise<unknown> = Promise.resolve()
  return (task) => {
    last = Promise.all([last, pace(random.below(msMax))]).then(task)
    return last
  }
}

/** Returns the URL of a proxy that delays both directions. */
async function slowLine(url: string): Promise<string> {
  const forward = (from: Socket, to: Socket, seed: number): void => {
    const later = laggard(seed, 200)
    from.on('data', (chunk) => later(() => to.write(chunk)))
    from.on('close', () => to.destroy())
    from.on('error', () => to.destroy())
  }
  const proxy = createServer((near) => {
    const far = connect(Number(new URL(url).port), '127.0.0.1')
    forward(near, far, 1)
    forward(far, near, 2)
  })
  onTestFinished(() => void proxy.close())
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
}

test('every drag of a slider ends at its last value, in the page and in the lamp', { timeout: 600_000 }, async () => {
  const plant = await startPlant()
  await plant.agent(RULES)
  const { mqtt, send } = await plant.device(['z/+/set'])
  const doc = plant.client({ url: await slowLine(plant.server.url) }).open('home', home)
  await doc.loaded
  const lamps = Array.from({ length: LAMPS }, (_, id) => ({ id, brightness: -1, later: laggard(100 + id, 400) }))
  mqtt.on('message', (topic, payload) => {
    const lamp = lamps[Number(topic.split('/')[1])] as (typeof lamps)[number]
    void lamp.later(() => {
      lamp.brightness = JSON.parse(`${payload}`).brightness
      return send(`z/${lamp.id}`, payload)
    })
  })

  const wrong: object[] = []
  const dragAll = async (lamp: (typeof lamps)[number]): Promise<void> => {
    const random = seededRandom(lamp.id + 1)
    const shown = () => doc.root.lamps.get(`${lamp.id}`)
    for (let drag = 1; drag <= DRAGS_PER_LAMP; drag += 1) {
      let level = 0
      for (let steps = 2 + random.below(10); steps > 0; steps -= 1) {
        // Few levels, so that a drag often returns to one that the lamp has yet to confirm.
        level = 32 * random.below(8)
        doc.change((root) => root.lamps.open(`${lamp.id}`).level.set(level))
        await pace(random.below(120))
      }
      await doc.saved()
      await until(() => lamp.brightness === shown()?.level.value)
      // The ping follows the lamp's confirmations all the way to the page.
      await lamp.later(() => send(`z/${lamp.id}`, JSON.stringify({ ping: drag })))
      await until(() => shown()?.ping.value === drag && lamp.brightness === shown()?.level.value)
      if (lamp.brightness !== level) wrong.push({ lamp: lamp.id, drag, level, brightness: lamp.brightness })
    }
  }
  await Promise.all(lamps.map(dragAll))
  expect(wrong).toEqual([])
})
