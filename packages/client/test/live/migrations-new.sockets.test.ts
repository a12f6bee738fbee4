/** Documents that are created by a release with migrations, which must never run in them. */
import { defineMigration, defineSchema, defineSeed, lww, type Migration } from '@joinery/core'
import { type MigrationPlan, planOf } from '@joinery/core/internal'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { startServer, type TestServer } from '../../../server/test/live/harness.ts'
import type { OpenDoc, OpenOptions } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { newOrigin } from './origin.ts'
import { client, until } from './support.ts'

const schema = defineSchema({ price: lww<number>(), note: lww<string>() })
type Offer = OpenDoc<typeof schema.fields>

const times = (factor: number, name = `times ${factor}`): Migration =>
  defineMigration({ name, from: schema, to: schema }, ({ price }, old) => price.set((old.price.value ?? 0) * factor))
const migrations = [times(100)]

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

async function load(node: string, options: OpenOptions = { migrations }): Promise<Offer> {
  const doc = client(`http://127.0.0.1:${at.server.port}`, node).open('offer', schema, options)
  await doc.loaded
  return doc
}

function setPrice(doc: Offer, value: number): Promise<void> {
  doc.change(({ price }) => price.set(value))
  return doc.saved()
}

it.each([
  ['without a seed', {}],
  ['with a seed', { seed: defineSeed(schema, ({ price }) => price.set(1)) }],
])('a new document %s is not migrated, and takes the migrations of later releases', async (_, options) => {
  await setPrice(await load('a', { ...options, migrations }), 500)
  for (const node of ['b', 'c']) expect((await load(node)).toJSON()).toEqual({ price: 500 })
  for (const node of ['d', 'e']) {
    expect((await load(node, { migrations: [...migrations, times(2)] })).toJSON()).toEqual({ price: 1000 })
  }
})

it('a long list of migrations fits, also for the release before', async () => {
  const many = Array.from({ length: 30 }, (_, i) => times(2, `step ${i}`))
  await setPrice(await load('a', { migrations: many }), 500)
  expect((await load('b', { migrations: many })).root.price.value).toBe(500)
  expect((await load('c', { migrations: many.slice(0, -2) })).root.price.value).toBe(500)
})

it('two devices begin it offline, and one is restarted before it connects', async () => {
  line.cut()
  const medium = memoryMedium()
  const before = client(line.url, 'a', { storage: memoryStore({ medium }) })
  const begun = before.open('offer', schema, { migrations })
  const other = client(line.url, 'b').open('offer', schema, { migrations })
  await Promise.all([begun.ready, other.ready])
  begun.change(({ price }) => price.set(500))
  other.change(({ note }) => note.set('net'))
  await before.close()
  const again = client(line.url, 'a', { storage: memoryStore({ medium }) }).open('offer', schema, { migrations })
  line.restore()
  await Promise.all([again.saved(), other.saved()])
  expect((await load('c')).toJSON()).toEqual({ price: 500, note: 'net' })
})

it.each([0, 1])('it is created in tab %i of two', async (index) => {
  const origin = newOrigin()
  onTestFinished(() => origin.close())
  const docs = [0, 1].map(() => origin.openTab({ url: line.url }).open('offer', schema, { migrations }))
  await Promise.all(docs.map((doc) => doc.loaded))
  await setPrice(docs[index] as Offer, 500)
  expect((await load('b')).root.price.value).toBe(500)
})

it('a document that was begun offline, and turns out to exist in the old form, is migrated', async () => {
  await setPrice(await load('old', {}), 5)
  line.cut()
  const doc = client(line.url, 'a').open('offer', schema, { migrations })
  await doc.ready
  doc.change(({ note }) => note.set('net'))
  line.restore()
  await doc.loaded
  expect(doc.toJSON()).toEqual({ price: 500, note: 'net' })
})

it('an empty document that is open is migrated when the old release creates it', async () => {
  const doc = await load('a')
  await setPrice(await load('old', {}), 5)
  await until(() => doc.root.price.value === 500, 'the migration')
})

it('it is enough if a later call that opens it has the migrations', async () => {
  const device = client(line.url, 'a')
  await device.open('offer', schema).loaded
  const doc = device.open('offer', schema, { migrations })
  const marked = new Promise<void>((resolve) => doc.subscribe(({ origin }) => origin === 'remote' && resolve()))
  await setPrice(doc, 500)
  await marked
  expect((await load('b')).root.price.value).toBe(500)
})

it('`loaded` waits for the migrations of a later call', async () => {
  await setPrice(await load('old', {}), 5)
  const device = client(line.url, 'a')
  await device.open('offer', schema).loaded
  const doc = device.open('offer', schema, { migrations })
  await doc.loaded
  expect(doc.root.price.value).toBe(500)
})

it('the server does not let a client migrate it that ignores its incarnation', async () => {
  await setPrice(await load('a'), 500)
  const unaware = times(100)
  const plan = planOf(unaware) as MigrationPlan
  // Such a client looks only for the author of the migration.
  const isDone: Migration['isDone'] = (doc) => unaware.isDone({ version: () => doc.version() })
  Object.assign(plan, { suffix: '.other', step: { ...plan.step, isDone } })
  for (const node of ['b', 'c']) {
    const doc = await load(node, { migrations: [unaware] })
    expect([doc.root.price.value, doc.status.lastError]).toEqual([500, undefined])
  }
})

it('refuses a migration that is not from defineMigration', async () => {
  const { name, to, types, change, isDone } = times(100)
  await expect(load('a', { migrations: [{ name, to, types, change, isDone }] })).rejects.toMatchObject({
    code: 'CLIENT_ARGUMENT',
  })
})
