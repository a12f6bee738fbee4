/** A document that was begun without a seed gets it once, in the fields that are empty. */
import { defineMigration, defineSchema, defineSeed, list, lww, orSet, text } from '@joinery/core'
import { beforeEach, expect, test } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { copyDocument } from '../../src/copy/copy-document.ts'
import { client } from './support.ts'

const schema = defineSchema({ title: lww<string>(), columns: list<string>(), notes: text(), tags: orSet<string>() })
const seedWith = (...columns: string[]) =>
  defineSeed(schema, (root) => {
    root.title.set('Untitled')
    root.columns.push(...columns)
    root.notes.append('Welcome')
    root.tags.add('new')
  })
const seed = seedWith('To do', 'Done')

let url: string

beforeEach(async () => {
  url = `http://127.0.0.1:${(await startServer()).server.port}`
})

async function write(...ops: object[]): Promise<void> {
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'backend', 'Content-Type': 'application/json' }
  const body = JSON.stringify({ type: 'doc', ops })
  expect((await fetch(`${url}/v1/docs/board/ops`, { method: 'POST', headers, body })).status).toBe(200)
}

const title = { path: ['title'], of: 'lww', set: 'Kitchen' }
const append = (field: string, text: string) => ({ path: [field], of: 'text', type: 'insert', index: 0, text })

async function load(node: string, id = 'board', wanted = seed) {
  const doc = client(url, node).open(id, schema, { seed: wanted })
  await doc.loaded
  return doc
}

test('what a back end has written stays, and the other fields are filled', async () => {
  await write(title, append('notes', 'Measure first'))
  const doc = await load('ann')
  expect(doc.toJSON()).toEqual({ title: 'Kitchen', columns: ['To do', 'Done'], notes: 'Measure first', tags: ['new'] })
  doc.change(({ columns }) => columns.move(0, 1))
  await doc.saved()
  expect((await load('ben')).root.columns.toJSON()).toEqual(['Done', 'To do'])
})

test('the seed may come with a second call of open', async () => {
  await write(title)
  const ann = client(url, 'ann')
  await ann.open('board', schema).loaded
  const doc = ann.open('board', schema, { seed })
  await expect.poll(() => doc.toJSON().columns).toEqual(['To do', 'Done'])
})

test('of two seeds that are sent at once, one applies', async () => {
  await write(title)
  const docs = await Promise.all([load('ann'), load('ben', 'board', seedWith('Open'))])
  const [ann, ben] = docs.map((doc) => doc.toJSON())
  expect([['To do', 'Done'], ['Open']]).toContainEqual(ann?.columns)
  expect(ben).toEqual(ann)
  expect((await load('cem')).toJSON()).toEqual(ann)
})

test('a field that is emptied later stays empty, also in a copy', async () => {
  const begun = client(url, 'tool').open('board', schema)
  await begun.loaded
  begun.change((root) => [root.title.set('a'), root.columns.push('b'), root.notes.append('c'), root.tags.add('d')])
  await begun.saved()
  const ann = client(url, 'ann')
  const doc = ann.open('board', schema, { seed })
  await doc.loaded
  doc.change((root) => [root.tags.clear(), root.columns.delete(0, 1)])
  await doc.saved()
  await copyDocument(ann, doc, 'copy')
  for (const id of ['board', 'copy']) {
    const { root } = await load(`reader-of-${id}`, id)
    expect([root.tags.toJSON(), root.columns.toJSON()]).toEqual([[], []])
  }
})

test('what a migration writes precedes the seed', async () => {
  await write({ path: ['name'], of: 'lww', set: 'Kitchen' })
  const to = defineSchema(schema.fields)
  const from = defineSchema({ name: lww<string>() })
  defineMigration({ name: 'title', from, to }, (root, old) => root.title.set(old.name.value ?? ''))
  const later = defineSeed(to, (root) => [root.title.set('Untitled'), root.columns.push('To do', 'Done')])
  const doc = client(url, 'ann').open('board', to, { seed: later })
  await doc.loaded
  expect(doc.toJSON()).toMatchObject({ title: 'Kitchen', columns: ['To do', 'Done'] })
})
