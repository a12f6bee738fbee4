/** Documents that are created by a release with migrations, which must never run in them. */
import { defineMigration, defineSchema, defineSeed, lww, type Migration } from '@joinery/core'
import { planOf } from '@joinery/core/internal'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { startServer, type TestServer } from '../../../server/test/live/harness.ts'
import type { OpenDoc, OpenOptions } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { newOrigin } from './origin.ts'
import { client, until } from './support.ts'

const schema = defineSchema({ price: lww<number>(), note: lww<string>() })
type Offer = OpenDoc<typeof schema.fields>

/** The schema of a release whose migrations multiply the price. */
function release(...factors: number[]): typeof schema {
  const to = defineSchema(schema.fields)
  for (const [i, factor] of factors.entries())
    defineMigration({ name: `step ${i}`, from: to, to }, ({ price }, old) => price.set((old.price.value ?? 0) * factor))
  return to
}
const cents = release(100)

let at: TestServer
let line: CuttableLine

beforeEach(async () => {
  at = await startServer()
  line = await startProxy(at.server.port)
})
afterEach(async () => {
  line.restore()
  await line.close()
})

async function load(node: string, of = cents, options: OpenOptions = {}): Promise<Offer> {
  const doc = client(`http://127.0.0.1:${at.server.port}`, node).open('offer', of, options)
  await doc.loaded
  return doc
}

function setPrice(doc: Offer, value: number): Promise<void> {
  doc.change(({ price }) => price.set(value))
  return doc.saved()
}

it.each([
  ['without a seed', {}],
  ['with a seed', { seed: defineSeed(cents, ({ price }) => price.set(1)) }],
])('a new document %s is not migrated, and takes the migrations of later releases', async (_, options) => {
  await setPrice(await load('a', cents, options), 500)
  for (const node of ['b', 'c']) expect((await load(node)).toJSON()).toEqual({ price: 500 })
  for (const node of ['d', 'e']) {
    expect((await load(node, release(100, 2))).toJSON()).toEqual({ price: 1000 })
  }
})

it('a long list of migrations fits, also for the release before', async () => {
  const many = Array.from({ length: 30 }, () => 2)
  await setPrice(await load('a', release(...many)), 500)
  expect((await load('b', release(...many))).root.price.value).toBe(500)
  expect((await load('c', release(...many.slice(0, -2)))).root.price.value).toBe(500)
})

it('two devices begin it offline, and one is restarted before it connects', async () => {
  line.cut()
  const medium = memoryMedium()
  const before = client(line.url, 'a', { storage: memoryStore({ medium }) })
  const begun = before.open('offer', cents)
  const other = client(line.url, 'b').open('offer', cents)
  await Promise.all([begun.ready, other.ready])
  begun.change(({ price }) => price.set(500))
  other.change(({ note }) => note.set('net'))
  await before.close()
  const again = client(line.url, 'a', { storage: memoryStore({ medium }) }).open('offer', cents)
  line.restore()
  await Promise.all([again.saved(), other.saved()])
  expect((await load('c')).toJSON()).toEqual({ price: 500, note: 'net' })
})

it.each([0, 1])('it is created in tab %i of two', async (index) => {
  const origin = newOrigin()
  onTestFinished(() => origin.close())
  const docs = [0, 1].map(() => origin.openTab({ url: line.url }).open('offer', cents))
  await Promise.all(docs.map((doc) => doc.loaded))
  await setPrice(docs[index] as Offer, 500)
  expect((await load('b')).root.price.value).toBe(500)
})

it('a document that was begun offline, and turns out to exist in the old form, is migrated', async () => {
  await setPrice(await load('old', schema), 5)
  line.cut()
  const doc = client(line.url, 'a').open('offer', cents)
  await doc.ready
  doc.change(({ note }) => note.set('net'))
  line.restore()
  await doc.loaded
  expect(doc.toJSON()).toEqual({ price: 500, note: 'net' })
})

it('an empty document that is open is migrated when the old release creates it', async () => {
  const doc = await load('a')
  await setPrice(await load('old', schema), 5)
  await until(() => doc.root.price.value === 500, 'the migration')
})

it('the server does not let a client migrate it that ignores its incarnation', async () => {
  await setPrice(await load('a'), 500)
  const ignoring = release(100)
  const [unaware] = ignoring.migrations as [Migration]
  const plan = planOf(unaware)
  // Such a client looks only for the author of the migration.
  const isDone: Migration['isDone'] = (doc) => unaware.isDone({ version: () => doc.version() })
  Object.assign(plan, { suffix: '.other', step: { ...plan.step, isDone } })
  for (const node of ['b', 'c']) {
    const doc = await load(node, ignoring)
    expect([doc.root.price.value, doc.status.lastError]).toEqual([500, undefined])
  }
})
