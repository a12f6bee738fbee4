/** Lists on a device that edits their documents itself, online and offline: they show what exists. */
import { type Client, collection, type DocumentList } from '@joinery/client'
import { allTypes, defineSchema, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { type CuttableLine, startProxy } from '../../../client/test/support/proxy.ts'
import { systemHost } from '../../../http-client/src/common.ts'
import type { PeopleServer } from './people.ts'
import { startTeam } from './team.ts'

const schema = defineSchema({ title: lww<string>(), rank: lww<number>() })
const options = { schema, fields: ['title', 'rank'] } as const
const OFTEN = { interval: 2 }

interface Card {
  readonly title?: string
  readonly rank?: number
}

const idOf = (name: number): string => `card/${name}`

function put(at: PeopleServer, name: number, card: Card) {
  const value = Object.fromEntries(Object.entries(card).map(([field, each]) => [field, { type: 'lww', value: each }]))
  return at.call('anna', 'PUT', `docs/card%2F${name}`, { type: 'doc', value })
}

/** A client behind a line that can be cut. Its timers of a second run faster. */
class Device {
  readonly #at: PeopleServer
  readonly #line: CuttableLine
  readonly #medium = memoryMedium()
  readonly #isDurable: boolean
  client!: Client
  isOnline = true

  static async start(at: PeopleServer, isDurable = true): Promise<Device> {
    const line = await startProxy(Number(new URL(at.url).port))
    onTestFinished(() => line.close())
    return new Device(at, line, isDurable)
  }

  constructor(at: PeopleServer, line: CuttableLine, isDurable: boolean) {
    this.#at = at
    this.#line = line
    this.#isDurable = isDurable
    this.#open()
  }

  #open(): void {
    this.client = this.#at.client('ben', {
      url: this.#line.url,
      host: { ...systemHost, setTimer: (ms, run) => systemHost.setTimer(ms === 1000 ? 20 : ms, run) },
      limits: { connectRetryMsMin: 10, connectRetryMsMax: 20 },
      ...(this.#isDurable && { storage: memoryStore({ medium: this.#medium }) }),
    })
  }

  get cards() {
    return collection(this.client, 'card/', options)
  }

  async restart(): Promise<void> {
    await this.client.close()
    this.#open()
  }

  async setOnline(isOnline: boolean): Promise<void> {
    this.isOnline = isOnline
    if (isOnline) this.#line.restore()
    else this.#line.cut()
    await expect.poll(() => this.client.status.online, OFTEN).toBe(isOnline)
  }

  /** Edits a card, and closes it at once unless it is to be saved first. */
  async edit(name: number, { title, rank }: Card, isSaved = false): Promise<void> {
    const doc = this.cards.open(`${name}`)
    await (this.isOnline ? doc.loaded : doc.ready)
    doc.change((root) => {
      if (title !== undefined) root.title.set(title)
      if (rank !== undefined) root.rank.set(rank)
    })
    if (isSaved && this.isOnline) await doc.saved()
    await doc.close()
  }
}

const rank = fc.integer({ min: 1, max: 5 })
const name = fc.nat(3)
const edit = fc.oneof(fc.record({ rank }), fc.record({ title: fc.constantFrom('Soup', 'Tea', 'Cake') }))
const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ type: fc.constant('edit' as const), name, edit, isSaved: fc.boolean() }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constantFrom('delete', 'other deletes', 'other puts'), name, rank }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constantFrom('line', 'line', 'restart', 'reopen') }) },
)

type Step = typeof step extends fc.Arbitrary<infer S> ? S : never

/**
 * What exists, and lists that have to show it. Others write only while the device is online, so it can know everything.
 */
class Model {
  readonly #at: PeopleServer
  readonly #device: Device
  readonly #hasFullList: boolean
  readonly #cards = new Map<number, Card>()
  /** A deleted id is not used again: a device that still has the document would be asked what to do with it. */
  readonly #names = [100, 101, 102, 103]
  #lists: DocumentList<typeof schema.fields>[] = []

  constructor(at: PeopleServer, device: Device, hasFullList: boolean) {
    this.#at = at
    this.#device = device
    this.#hasFullList = hasFullList
    this.#reopen()
  }

  #reopen(): void {
    for (const list of this.#lists) list.close()
    const { cards } = this.#device
    this.#lists = [cards.find({ sort: 'rank', limit: 2 }), cards.find({ where: { rank: { from: 3 } } })]
    if (this.#hasFullList) this.#lists.push(cards.find())
  }

  async take(next: Step): Promise<void> {
    const device = this.#device
    if (next.type === 'edit') {
      const name = this.#names[next.name] as number
      await device.edit(name, next.edit, next.isSaved)
      this.#cards.set(name, { ...this.#cards.get(name), ...next.edit })
    } else if ('name' in next) await this.#writeOnline(next)
    else if (next.type === 'line') await device.setOnline(!device.isOnline)
    else {
      if (next.type === 'restart') await device.restart()
      this.#reopen()
    }
  }

  async #writeOnline({ type, name: slot, rank }: Extract<Step, { rank: number }>): Promise<void> {
    if (!this.#device.isOnline) return
    const name = this.#names[slot] as number
    if (type === 'other puts') {
      await put(this.#at, name, { title: 'Bread', rank })
      this.#cards.set(name, { title: 'Bread', rank })
    } else if (this.#cards.delete(name)) {
      if (type === 'delete') await this.#device.client.delete(idOf(name))
      else await this.#at.call('anna', 'DELETE', `docs/card%2F${name}`)
      this.#names[slot] = name + this.#names.length
    }
  }

  async check(): Promise<void> {
    const { client, isOnline } = this.#device
    // Without a list of all documents, the device does not know all of them offline.
    if (!isOnline && !this.#hasFullList) return
    if (isOnline) {
      await expect.poll(async () => (await client.unsent()).length + client.status.pending, OFTEN).toBe(0)
      await Promise.all(this.#lists.map(({ loaded }) => loaded))
      await expect.poll(() => this.#lists.every(({ isLive }) => isLive), OFTEN).toBe(true)
    }
    const all = [...this.#cards].sort(([a], [b]) => a - b).map(([name, fields]) => ({ id: idOf(name), fields }))
    const expected = [
      all.toSorted((a, b) => (a.fields.rank ?? 9) - (b.fields.rank ?? 9)).slice(0, 2),
      all.filter(({ fields }) => (fields.rank ?? 0) >= 3),
      all,
    ]
    await expect.poll(() => this.#lists.map(({ items }) => items), OFTEN).toEqual(expected.slice(0, this.#lists.length))
  }
}

test('after any edits, deletions, lost connections and restarts, lists show what exists', async () => {
  await fc.assert(
    fc.property(fc.boolean(), fc.array(step, { minLength: 15, maxLength: 30 }), async (hasFullList, steps) => {
      const at = await startTeam({}, 'owner')
      const device = await Device.start(at)
      const model = new Model(at, device, hasFullList)
      await model.check()
      for (const next of steps) {
        await model.take(next)
        await model.check()
      }
      await device.setOnline(true)
      await model.check()
      await device.client.close()
    }),
    { seed: 39, numRuns: process.env.JOINERY_SOAK ? 100 : 4, endOnFailure: true },
  )
}, 300_000)

test('offline, an edit leaves the other fields of a row as the list had them', async () => {
  const at = await startTeam({}, 'owner')
  const device = await Device.start(at)
  await device.edit(1, { title: 'Old', rank: 1 }, true)
  for (const name of [1, 2]) await put(at, name, { title: 'New', rank: 1 })
  const list = device.cards.find()
  await list.loaded
  await device.setOnline(false)
  for (const name of [1, 2]) await device.edit(name, { rank: 2 })
  const edited = { title: 'New', rank: 2 }
  expect(list.items.map(({ fields }) => fields)).toEqual([edited, edited])
})

test.each(['forgotten', 'closed without a storage'])('edits leave the list when their document is %s', async (how) => {
  const device = await Device.start(await startTeam({}, 'owner'), how === 'forgotten')
  const list = device.cards.find()
  await list.loaded
  await device.setOnline(false)
  const doc = device.cards.open('1')
  await doc.ready
  doc.change(({ rank }) => rank.set(1))
  await expect.poll(() => list.items, OFTEN).toHaveLength(1)
  if (how === 'forgotten') {
    await doc.close()
    await device.client.forget('card/1', { unsent: 'drop' })
  } else await expect(doc.close()).rejects.toMatchObject({ code: 'CLIENT_UNSENT' })
  expect(list.items).toEqual([])
})

test('a document that the device has deleted is not in its lists offline', async () => {
  const at = await startTeam({}, 'owner')
  const device = await Device.start(at)
  await put(at, 1, { rank: 1 })
  const list = device.cards.find()
  await list.loaded
  list.close()
  await device.client.delete('card/1')
  await device.setOnline(false)
  expect(device.cards.find().items).toEqual([])
})

test('an edit does not vanish for a moment when the server stores it', async () => {
  const at = await startTeam({}, 'owner')
  const cards = collection(at.client('ben'), 'card/', options)
  const list = cards.find()
  const doc = cards.open('1')
  await Promise.all([list.loaded, doc.loaded])
  const shown: unknown[] = []
  list.subscribe(() => shown.push(list.items[0]?.fields.rank))
  for (const next of [1, 2, 3]) {
    doc.change(({ rank }) => rank.set(next))
    await doc.saved()
  }
  await put(at, 1, { rank: 4 })
  await expect.poll(() => shown, OFTEN).toEqual([1, 2, 3, 4])
})

test('a collection opens the documents that it keeps with its options', async () => {
  const at = await startTeam({}, 'owner')
  const value = { title: { type: 'lww', value: 'Soup' }, labels: { type: 'orset', value: ['warm'] } }
  await at.call('anna', 'PUT', 'docs/card%2F1', { type: 'doc', value })
  const cards = collection(at.client('ben'), 'card/', { ...options, types: allTypes })
  await cards.find({ keep: true }).loaded
  const doc = cards.open('1')
  await doc.loaded
  expect(doc.toJSON()).toEqual({ title: 'Soup', labels: ['warm'] })
})
