// Integration test: starts servers for many scenarios.
/**
 * Seeded histories of pages with direct connections and early updates, under the faults of `model/steps.ts`.
 * `JOINERY_FIRST_SEED` and `JOINERY_SEEDS` select the seeds.
 */
import { expect, onTestFinished, test } from 'vitest'
// Loaded here, because an import takes real time.
import '../../src/recovery/settle.ts'
import { count, countFaults, faults } from './model/faults.ts'
import { marksIn, type Page, schema } from './model/page.ts'
import { play, settle } from './model/steps.ts'
import { finish, simulateTime, turns } from './model/time.ts'
import { World } from './model/world.ts'

const first = Number(process.env.JOINERY_FIRST_SEED ?? 1)
const length = Number(process.env.JOINERY_SEEDS ?? (process.env.JOINERY_SOAK ? 1_000 : 10))

/** In history 983, a joint repetition swaps the edits of two tabs. */
const seeds = new Set([...Array.from({ length }, (_, i) => first + i), 983])

test.each([...seeds])('history %i loses and doubles nothing', async (seed) => {
  simulateTime()
  const world = new World(seed)
  onTestFinished(() => world.close())
  countFaults(world)
  await world.start()
  await play(world, 50)

  // A client without provisional changes shows what the server has stored.
  const witness = world.device('owner').connect()
  onTestFinished(() => finish(witness.close()))
  const stored = witness.open('doc', schema)
  await settle(world, stored)
  for (const page of world.pages) {
    page.device.line.cut()
    await page.close()
  }
  for (const page of world.pages) {
    await page.open()
    expect(page.doc.snapshot(), `the storage of ${page.device.name}`).toEqual(stored.snapshot())
    expect(page.doc.refused.list, 'refused only after a reload').toEqual([])
  }

  const marks = marksIn(stored)
  expect(
    marks.filter((mark, i) => marks.indexOf(mark) < i),
    'doubled',
  ).toEqual([])
  const absent = world.edits.filter(({ mark }) => !marks.includes(mark))
  const lost = absent.filter(
    ({ mark, device, isAcknowledged }) => isAcknowledged || !(device.hasLeft || device.refused.has(mark)),
  )
  expect(
    lost.map((edit) => ({ ...edit, device: edit.device.name, wasRefused: edit.device.refused.has(edit.mark) })),
    'lost',
  ).toEqual([])
  expect([stored.root.banned.length, stored.root.count.value]).toEqual([0, stored.root.items.length])
  expect(world.errors).toEqual([])
  count(
    'leftUnsaved',
    absent.some(({ device }) => device.hasLeft),
  )
})

test('an edit behind a relayed change is saved once if the commit outlasts a reconnect and the deadline', async () => {
  simulateTime()
  const world = new World(1)
  onTestFinished(() => world.close())
  await world.start()
  const [anna, , ben] = world.pages as [Page, Page, Page]
  world.server.stall()
  for (const page of [anna, ben]) {
    page.doc.change(({ body }) => body.insert(body.length, page.device.name))
    await turns(20)
  }
  ben.device.line.cut()
  ben.device.line.restore()
  await turns(400)
  await settle(world, anna.doc)
  expect(anna.doc.root.body.toString()).toBe('annaben')
})

test.runIf(length >= 10)('the histories have met every fault', () => {
  expect(Object.values(faults), JSON.stringify(faults)).not.toContain(0)
})
