/** The ids that seeds make, also when the seeds of two releases meet in one document. */

import { defineSchema, defineSeed, list, lww, richText, type Seed, struct, text, tree } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { startServer, type TestServer } from '../../../server/test/live/harness.ts'
import type { OpenDoc } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { client } from './support.ts'

const schema = defineSchema({
  cards: tree(struct({ title: text(), body: richText() })),
  labels: list(struct({ name: lww<string>() })),
  favourite: lww<string>(),
})
type Board = OpenDoc<typeof schema.fields>

const seedOf = (titles: readonly string[]): Seed<typeof schema.fields> =>
  defineSeed(schema, ({ cards, labels, favourite }) => {
    for (const title of titles) {
      const { body } = cards.create({ title })
      body.insert(0, title)
      body.mark(0, 2, 'bold')
    }
    favourite.set(labels.create({ name: titles[0] as string }).id)
  })
const [oldSeed, newSeed] = [seedOf(['To do', 'Done']), seedOf(['Ideas', 'Next'])]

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

async function load(node: string, seed: Seed): Promise<Board> {
  const doc = client(`http://127.0.0.1:${at.server.port}`, node).open('board', schema, { seed })
  await doc.loaded
  return doc
}

function addCard(doc: Board, title: string, id?: string): void {
  doc.change(({ cards }) => cards.create({ title }, { parent: cards.children()[1]?.id, id }))
}

const columnsOf = (doc: Board): string[] =>
  (doc.toJSON().cards ?? [])
    .map(({ title, children }) => [title, ...children.map((card) => card.title).sort()].join())
    .sort()

it('the id of a list element that a seed has stored finds the element on every device', async () => {
  const doc = await load('a', oldSeed)
  const favouriteOf = ({ root }: Board): unknown => root.labels.byId(root.favourite.value as string)?.name.value
  expect(favouriteOf(doc)).toBe('To do')
  addCard(doc, 'Soup')
  await doc.saved()
  expect(favouriteOf(await load('b', newSeed))).toBe('To do')
})

it.each([
  ['another seed keeps its own nodes', newSeed, ['Done,Salad,Soup', 'Ideas', 'Next,Bread', 'To do!'], oldSeed],
  ['the same seed is there once', oldSeed, ['Done,Bread,Salad,Soup', 'To do!'], oldSeed],
])('two devices begin a board offline that exists: %s', async (_, seed, columns, own) => {
  line.cut()
  const medium = memoryMedium()
  const before = client(line.url, 'a', { storage: memoryStore({ medium }) })
  const [a, b] = [before, client(line.url, 'b')].map((each) => each.open('board', schema, { seed: own })) as [
    Board,
    Board,
  ]
  await Promise.all([a.ready, b.ready])
  addCard(a, 'Soup')
  a.change(({ cards }) => cards.children()[0]?.title.insert(5, '!'))
  addCard(b, 'Salad', '6f1c0c1e-7d0b-4c55-9a53-0e6f5f1c2b11')
  b.change(({ favourite, labels }) => favourite.set(labels.idAt(0)))
  await before.close()
  const first = await load('c', seed)
  addCard(first, 'Bread')
  await first.saved()
  // The application has been updated meanwhile.
  const updated = client(line.url, 'a', { storage: memoryStore({ medium }) }).open('board', schema, { seed })
  line.restore()
  await Promise.all([updated.saved(), b.saved()])
  for (const doc of [first, updated, b, await load('d', seed)]) {
    await expect.poll(() => columnsOf(doc)).toEqual(columns)
    for (const { body } of doc.root.cards.children()) expect(JSON.stringify(body)).toContain('bold')
    expect(doc.root.labels.byId(doc.root.favourite.value as string)?.name.value).toBe('To do')
  }
})
