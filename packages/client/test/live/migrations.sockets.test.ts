/** Documents of an earlier release, opened by devices with a new schema. */
import { defineMigration, defineSchema, list, lww, pnCounter, struct, text, tree } from '@joinery/core'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { startServer, type TestServer } from '../../../server/test/live/harness.ts'
import type { Fetch, OpenDoc } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { client, until } from './support.ts'

const first = defineSchema({
  notes: lww<string>(),
  cards: list(struct({ title: lww<string>(), votes: lww<number>() })),
})
const second = defineSchema({ notes: text(), cards: list(struct({ title: text(), votes: pnCounter() })) })
type Old = OpenDoc<typeof first.fields>
type New = OpenDoc<typeof second.fields>

defineMigration({ name: 'texts', from: first, to: second }, ({ notes, cards }, before) => {
  notes.insert(0, before.notes.value ?? '')
  for (const { id, title, votes } of before.cards) {
    const card = cards.byId(id)
    card?.title.insert(0, title.value ?? '')
    card?.votes.increment(votes.value ?? 0)
  }
})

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

async function begin(): Promise<Old> {
  const old = client(`http://127.0.0.1:${at.server.port}`, 'old').open('board', first)
  await old.ready
  old.change(({ notes, cards }) => {
    notes.set('Ours')
    cards.create({ title: 'Soup', votes: 2 })
  })
  await old.saved()
  return old
}

function open(node: string, medium?: MemoryMedium, schema = second): New {
  const storage = medium && { storage: memoryStore({ medium }) }
  return client(line.url, node, storage).open('board', schema)
}

const migrated = { notes: 'Ours', cards: [{ title: 'Soup', votes: 2 }] }

it('a document takes a migration once, however many devices open it at the same time', async () => {
  const old = await begin()
  const docs = ['a', 'b', 'c', 'd'].map((node) => open(node))
  await Promise.all(docs.map((doc) => doc.loaded))
  for (const doc of docs) expect(doc.toJSON()).toEqual(migrated)
  docs[0]?.change(({ notes }) => notes.insert(4, ' and yours'))
  await until(() => docs.every((doc) => doc.toJSON().notes === 'Ours and yours'), 'the edit everywhere')
  expect(old.root.notes.value).toBe('Ours')
})

it('a device without a connection shows the old form, and migrates it later with what was written meanwhile', async () => {
  await begin()
  const medium = memoryMedium()
  const before = client(line.url, 'phone', { storage: memoryStore({ medium }) })
  await before.open('board', first).loaded
  await before.close()
  line.cut()
  const doc = open('phone', medium)
  await doc.loaded
  expect(doc.root.notes.toString()).toBe('')
  doc.change(({ notes }) => notes.insert(0, '!'))
  line.restore()
  await until(() => doc.root.notes.toString() === 'Ours!', 'the migration')
  expect(doc.toJSON().cards).toEqual(migrated.cards)
})

it('a new document begins in the new form', async () => {
  const doc = open('a')
  await doc.loaded
  doc.change(({ notes }) => notes.insert(0, 'New'))
  await doc.saved()
  const other = open('b')
  await other.loaded
  expect(other.toJSON()).toEqual({ notes: 'New' })
})

it('a step that throws is reported, and the document can be used', async () => {
  await begin()
  const broken = defineMigration({ name: 'broken', from: first, to: defineSchema(second.fields) }, () => {
    throw new TypeError('no title')
  })
  const doc = open('a', undefined, broken.to)
  await expect(doc.loaded).rejects.toThrow('the migration "broken" failed: TypeError: no title')
  expect(doc.status.lastError?.code).toBe('CLIENT_ARGUMENT')
  doc.change(({ notes }) => notes.insert(0, 'Still here'))
  await doc.saved()
})

function warnings(): unknown[][] {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  return warn.mock.calls
}

it('a step that throws for deleted nodes is reported, and the document is migrated', async () => {
  const warned = warnings()
  const from = defineSchema({ pages: tree(struct({ title: lww<string>() })) })
  const to = defineSchema({ pages: tree(struct({ title: text() })) })
  const old = client(line.url, 'old').open('pages', from)
  await old.ready
  old.change(({ pages }) => pages.create({ title: 'Soup' }, { id: 'soup' }))
  old.change(({ pages }) => pages.delete(pages.create().id))
  await old.saved()
  defineMigration({ name: 'strict', from, to }, ({ pages }, before) => {
    for (const { id, title } of before.pages) pages.byId(id)?.title.insert(0, (title.value as string).toUpperCase())
  })
  const doc = client(line.url, 'new').open('pages', to)
  await doc.loaded
  expect(doc.root.pages.byId('soup')?.title.toString()).toBe('SOUP')
  expect(doc.status.lastError?.message).toContain('the migration "strict" failed for deleted nodes: TypeError')
  expect(warned).toHaveLength(1)
})

const third = defineSchema({ summary: lww<string>() })
defineMigration({ name: 'summary', from: second, to: third }, ({ summary }, before) =>
  summary.set(before.notes.toString()),
)

/** Opens the board with two migrations to take. `answer` stands between the client and the route of migrations. */
function openThird(answer: (ask: () => Promise<Response>) => Promise<Response> = (ask) => ask()) {
  const through: Fetch = (url, init) => answer(() => fetch(url, init as RequestInit))
  return client(line.url, 'laptop', { fetch: through }).open('board', third)
}

it('a document has taken two migrations in a row when it is loaded', async () => {
  await begin()
  const doc = openThird()
  await doc.loaded
  expect([doc.root.summary.value, doc.status.lastError]).toEqual(['Ours', undefined])
})

it.each([
  ['CLIENT_BAD_ANSWER', async () => new Response('Bad Gateway', { status: 502 })],
  ['CLIENT_OFFLINE', () => Promise.reject(new TypeError('fetch failed'))],
])('a migration that fails with %s is reported and retried', async (code, fail) => {
  await begin()
  let isBroken = true
  const doc = openThird((ask) => (isBroken ? fail() : ask()))
  await until(() => doc.status.lastError?.code === code, 'the failure')
  isBroken = false
  await until(() => doc.root.summary.value === 'Ours' && doc.status.lastError === undefined, 'the migrations')
})

it('a migration that the server refuses is reported, and the document keeps its old form', async () => {
  await begin()
  const problem = { type: 'urn:joinery:error:LIMIT_EXCEEDED', code: 'LIMIT_EXCEEDED' }
  const doc = openThird(async () => Response.json(problem, { status: 413 }))
  await doc.loaded
  expect(doc.status.lastError).toMatchObject({ code: 'CLIENT_REFUSED', problem: { code: 'LIMIT_EXCEEDED' } })
  expect(doc.root.summary.value).toBeUndefined()
})
