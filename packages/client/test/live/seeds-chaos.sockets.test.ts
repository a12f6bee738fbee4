// Release test: many random histories.
/**
 * A phone and the tabs of a browser that begin one document with the same seed, come, go, restart and lose their
 * connection at any moment.
 */
import { isDeepStrictEqual } from 'node:util'
import { defineSchema, defineSeed, list, lww, type Seed, struct } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import type { Client, OpenDoc } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { newOrigin } from './origin.ts'
import { open, until } from './support.ts'

const schema = defineSchema({ columns: list(struct({ name: lww<string>(), cards: list<string>() })) })
const names = ['To do', 'Doing', 'Done']
const seedOf = (...columns: string[]): Seed =>
  defineSeed(schema, (root) => {
    for (const name of columns) root.columns.create({ name })
  })
const [seed, later] = [seedOf(...names), seedOf('Ideas', 'Plans', 'Done')]

interface Device {
  readonly name: string
  readonly line: CuttableLine
  readonly seed: Seed
  connect(): Client
}

interface Opened {
  readonly device: Device
  readonly client: Client
  readonly doc: OpenDoc<typeof schema.fields>
}

async function opened(device: Device): Promise<Opened> {
  const client = device.connect()
  const doc = client.open('board', schema, { seed: device.seed })
  await doc.ready
  return { device, client, doc }
}

/** @param onPhone what the release of the application on the phone begins with. */
async function devicesOf(port: number, onPhone: Seed): Promise<readonly Device[]> {
  const [phone, browser] = [await startProxy(port), await startProxy(port)]
  const medium = memoryMedium()
  const origin = newOrigin(browser.url)
  onTestFinished(async () => {
    await origin.close()
    await Promise.all([phone.close(), browser.close()])
  })
  const tab = { line: browser, seed, connect: () => origin.openTab() }
  return [
    {
      name: 'phone',
      line: phone,
      seed: onPhone,
      connect: () => open(phone.url, 'phone', { storage: memoryStore({ medium }) }),
    },
    { name: 'a tab', ...tab },
    { name: 'another tab', ...tab },
  ]
}

/** Numbers below a bound, the same for the same start. */
function randomFrom(start: number): (bound: number) => number {
  let state = start + 1
  return (bound) => {
    state = Math.imul(state, 48_271) % 2_147_483_647
    return Math.abs(state) % bound
  }
}

/** Lets the devices do as they like, and answers them once each has every card. */
async function play(run: number, onPhone: Seed): Promise<readonly Opened[]> {
  const random = randomFrom(run)
  const { server } = await startServer()
  const all: Opened[] = []
  for (const device of await devicesOf(server.port, onPhone)) {
    if (random(2) === 0) device.line.cut()
    all.push(await opened(device))
  }
  onTestFinished(async () => void (await Promise.all(all.map(({ client }) => client.close()))))
  const cards: string[] = []
  for (let step = 0; step < 25; step += 1) {
    const i = random(all.length)
    const { device, client, doc } = all[i] as Opened
    const action = random(6)
    if (action < 3) {
      cards.push(`${step} on ${device.name}`)
      doc.change(({ columns }) => columns.get(random(3))?.cards.push(`${step} on ${device.name}`))
    } else if (action === 3) device.line.cut()
    else if (action === 4) device.line.restore()
    else {
      await client.close()
      all[i] = await opened(device)
    }
    if (random(3) === 0) await pace(random(20))
  }
  for (const { device } of all) device.line.restore()
  for (const { device, doc } of all) {
    const shown = (): string[] => (doc.toJSON().columns ?? []).flatMap((column) => column.cards ?? [])
    await until(() => shown().length === cards.length && doc.status.pending === 0, `every card on ${device.name}`)
    expect(shown().toSorted()).toEqual(cards.toSorted())
    expect(doc.refused.list).toEqual([])
  }
  return all
}

const runs = Array.from({ length: process.env.JOINERY_SOAK ? 500 : 12 }, (_, i) => i)

test.each(runs)('history %i ends with the seed once and every card', async (run) => {
  for (const { doc } of await play(run, seed)) {
    expect(doc.toJSON().columns?.map(({ name }) => name)).toEqual(names)
  }
})

test.each(runs)('history %i of two releases ends with every card, and the same everywhere', async (run) => {
  const all = await play(run, later)
  const [first] = all as [Opened]
  for (const { doc } of all) {
    await until(() => isDeepStrictEqual(doc.toJSON(), first.doc.toJSON()), 'the same')
  }
})
