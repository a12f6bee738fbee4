/** Edits that an earlier release of an application makes to a migrated document. */
import { defineMigration, defineSchema, list, lww, struct, text } from '@joinery/core'
import { closingReplica, typesOfMigrations } from '@joinery/core/internal'
import { emptyMigration } from '@joinery/core/internal/migration-change'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import { handles } from '../../src/document/documents.ts'
import { type Client, refusalText } from '../../src/index.ts'
import { newOrigin, type Origin } from './origin.ts'
import { client, until } from './support.ts'

const first = defineSchema({ title: lww<string>(), rows: list(struct({ done: lww<boolean>() })), notes: lww<string>() })
const second = defineSchema({ ...first.fields, rows: list(struct({ status: lww<string>() })) })
defineMigration({ name: 'status', from: first, to: second }, (root, old) => {
  for (const row of old.rows) root.rows.byId(row.id)?.status.set(row.done.value ? 'won' : 'open')
})
const third = defineSchema({ ...second.fields, notes: text() })
defineMigration({ name: 'notes', from: second, to: third }, (root, old) => {
  if (old.notes.value === 'bad') throw new Error('bad notes')
  root.notes.insert(0, old.notes.value ?? '')
})

let url: string
let origin: Origin

beforeEach(async () => {
  url = `http://127.0.0.1:${(await startServer()).server.port}`
  origin = newOrigin(url)
  onTestFinished(origin.close)
})

async function load(from: Client, schema) {
  const doc = from.open('deals', schema)
  await doc.loaded
  return doc
}

async function begin() {
  const tab = origin.openTab()
  const doc = await load(tab, first)
  doc.change(({ rows }) => rows.create({ done: false }))
  await doc.saved()
  return { tab, doc }
}

const tick = ({ rows }) => rows.at(0).done.set(true)
const statusOf = (doc) => doc.root.rows.at(0).status.value

it('an old tab saves other fields, is told to reload for migrated ones, and loses nothing', async () => {
  const { tab, doc } = await begin()
  const current = await load(client(url, 'ben'), second)
  await until(() => doc.status.needsReload === true)
  doc.change(({ title }) => title.set('Deals'))
  await doc.saved()
  doc.change(tick)
  await expect(doc.saved()).rejects.toThrow('outdated')
  expect(doc.status).toMatchObject({ needsReload: true, refused: 1 })
  expect(refusalText(doc.refused.list[0])).toBe('Reload the page to save your change to “rows”.')
  await tab.close()

  const reloaded = await load(origin.openTab(), second)
  const refused: number[] = []
  reloaded.onStatus(() => refused.push(reloaded.status.refused))
  await reloaded.saved()
  await expect.poll(() => statusOf(current)).toBe('won')
  expect(Math.max(0, ...refused)).toBe(0)
  expect(reloaded.undo.canUndo).toBe(false)
})

it('two new tabs convert the edits of an old one once, across two migrations', async () => {
  const { doc } = await begin()
  const current = await load(client(url, 'ben'), third)
  for (const notes of ['one', 'one two']) {
    doc.change((root) => root.notes.set(notes))
    if (notes === 'one') for (let i = 0; i < 2; i += 1) await load(origin.openTab(), third)
    await expect.poll(() => `${current.root.notes}`).toBe(notes)
  }
  doc.change(tick)
  await expect.poll(() => statusOf(current)).toBe('won')
  await until(() => doc.status.pending === 0)
  expect(`${current.root.notes}`).toBe('one two')
})

it('typing in an old tab arrives whole while a new one converts it', async () => {
  const { doc } = await begin()
  const current = await load(origin.openTab(), third)
  const sentence = 'Extraordinarily quick brown foxes.'
  for (let end = 1; end <= sentence.length; end += 1) {
    doc.change(({ notes }) => notes.set(sentence.slice(0, end)))
    await doc.durable()
    if (end % 8 === 0) await until(() => current.root.notes.length > end - 8)
  }
  await expect.poll(() => `${current.root.notes}`).toBe(sentence)
})

it('toJSON() never has the type of another release', async () => {
  const current = await load(client(url, 'ben'), third)
  current.change(({ notes }) => notes.insert(0, 'new'))
  await current.saved()
  const types = typesOfMigrations(third.migrations ?? [])
  const old = client(url, 'cat').open('deals', first, { types })
  await old.loaded
  expect(old.toJSON()).toEqual({})

  const offline = origin.openTab({ url: closedUrl })
  const written = offline.open('other', first)
  await written.ready
  written.change(({ notes }) => notes.set('old'))
  await written.close()
  const unmigrated = offline.open('other', third)
  await unmigrated.ready
  expect(unmigrated.toJSON()).toEqual({})
})

it('a release in between waits for the last one', async () => {
  const { tab, doc } = await begin()
  const current = await load(client(url, 'ben'), third)
  doc.change((root) => {
    tick(root)
    root.notes.set('late')
  })
  await tab.close()
  const between = await load(origin.openTab(), second)
  await until(() => between.status.refused === 1)
  await load(origin.openTab(), third)
  await expect.poll(current.toJSON).toMatchObject({ notes: 'late', rows: [{ status: 'won' }] })
})

it('an edit that cannot be converted is reported, and holds up no other', async () => {
  const { tab, doc } = await begin()
  const current = await load(client(url, 'ben'), third)
  doc.change(tick)
  doc.change(({ notes }) => notes.set('bad'))
  await tab.close()
  const reloaded = await load(origin.openTab(), third)
  await expect(reloaded.saved()).rejects.toThrow('bad notes')
  expect(reloaded.refused.list).toMatchObject([{ code: 'unconverted', patches: [{ path: ['notes'], value: 'bad' }] }])
  expect(reloaded.status).toMatchObject({ pending: 0, refused: 1 })
  await expect.poll(() => statusOf(current)).toBe('won')
})

it('edits that are made again after a discard are still converted', async () => {
  const { tab, doc } = await begin()
  await load(client(url, 'ben'), third)
  doc.change(({ rows }) => rows.create({ done: false }))
  doc.change(({ rows }) => rows.create({ done: true }))
  await tab.close()
  const between = await load(origin.openTab(), second)
  await until(() => between.status.refused === 2)
  await between.refused.discard()
  const current = await load(origin.openTab(), third)
  await expect.poll(() => current.toJSON().rows).toMatchObject([{ status: 'open' }, { status: 'won' }])
})

it('the device with the refused edits finishes a migration that another has only begun', async () => {
  const { tab, doc } = await begin()
  const { incarnation } = handles.get(doc).replica.doc
  const change = emptyMigration(closingReplica({ level: 1, fields: ['rows'] }), incarnation).toBase64()
  const headers = { 'x-tenant-id': 'acme', 'x-node-id': 'ben', 'content-type': 'application/json' }
  await fetch(`${url}/v1/docs/deals/migrations`, { method: 'POST', headers, body: JSON.stringify({ change }) })
  doc.change(tick)
  await until(() => doc.status.refused === 1)
  await tab.close()
  await (await load(origin.openTab(), second)).saved()
  expect(statusOf(await load(client(url, 'ben'), second))).toBe('won')
})

it('a document that the new release has created is closed, too', async () => {
  const current = await load(client(url, 'ben'), second)
  current.change(({ rows }) => rows.create({ status: 'open' }))
  await current.saved()
  const tab = origin.openTab()
  const doc = await load(tab, first)
  doc.change(tick)
  await expect(doc.saved()).rejects.toThrow('outdated')
  await tab.close()
  await (await load(origin.openTab(), second)).saved()
  await expect.poll(() => statusOf(current)).toBe('won')
  // By now, the marker has opened the other fields.
  await load(client(url, 'cat'), second)
  const other = await load(client(url, 'dan'), first)
  other.change(({ title }) => title.set('Deals'))
  await other.saved()
})

it('saved() waits for a conversion that the server gets later than the edits', async () => {
  const { tab, doc } = await begin()
  await load(client(url, 'ben'), third)
  // These fill the first request, and the second one fails.
  for (const letter of 'abcd') doc.change(({ notes }) => notes.set(letter.repeat(1_000_000)))
  await tab.close()
  let requests = 0
  const failing: typeof fetch = async (input, options) => {
    if (`${input}`.includes('/migrations') && ++requests === 2) throw new TypeError('fetch failed')
    return fetch(input, options)
  }
  const reloaded = origin.openTab({ fetch: failing }).open('deals', third)
  await reloaded.saved()
  expect([requests, reloaded.status.pending]).toEqual([2, 0])
  expect((await load(client(url, 'cat'), third)).root.notes.slice(0, 4)).toBe('dddd')
})
