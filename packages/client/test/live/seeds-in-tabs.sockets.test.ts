/** Tabs that open a document with a seed, and leave again at any moment. */
import { defineSchema, defineSeed, list, struct, text } from '@joinery/core'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import type { Client, OpenDoc } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { newOrigin, type Origin } from './origin.ts'
import { client, until } from './support.ts'

const schema = defineSchema({ columns: list<string>() })
const seed = defineSeed(schema, ({ columns }) => columns.push('To do', 'Done'))
const later = defineSeed(schema, ({ columns }) => columns.push('Ideas'))
type Doc = OpenDoc<typeof schema.fields>

let origin: Origin
let line: CuttableLine

beforeEach(async () => {
  const { server } = await startServer()
  line = await startProxy(server.port)
  origin = newOrigin()
})
afterEach(async () => {
  await origin.close()
  await line.close()
})

async function tab(by = seed): Promise<{ readonly tab: Client; readonly doc: Doc }> {
  const opened = origin.openTab({ url: line.url })
  const doc = opened.open('board', schema, { seed: by })
  await doc.ready
  return { tab: opened, doc }
}

const sorted = (doc: Doc): string[] => (doc.toJSON().columns ?? []).toSorted()

async function atServer(): Promise<string[]> {
  const doc = client(line.url, 'witness').open('board', schema)
  await doc.loaded
  return sorted(doc)
}

it.each(['the first', 'the other'])('both show it, and an edit in %s brings it along', async (which) => {
  line.cut()
  const [one, two] = [await tab(), await tab()]
  expect([sorted(one.doc), sorted(two.doc)]).toEqual([
    ['Done', 'To do'],
    ['Done', 'To do'],
  ])
  const { doc } = which === 'the other' ? two : one
  doc.change(({ columns }) => columns.push('Later'))
  await until(() => [one, two].every((each) => each.doc.root.columns.length === 3), 'in both')
  line.restore()
  await doc.saved()
  await Promise.all([one.doc.loaded, two.doc.loaded])
  expect(await atServer()).toEqual(['Done', 'Later', 'To do'])
})

it('goes along with an edit in the tab that remains', async () => {
  line.cut()
  const [one, two] = [await tab(), await tab()]
  await one.tab.close()
  two.doc.change(({ columns }) => columns.push('Later'))
  await two.doc.durable()
  await two.tab.close()
  const three = await tab()
  expect(sorted(three.doc)).toEqual(['Done', 'Later', 'To do'])
  line.restore()
  await three.doc.saved()
  expect(await atServer()).toEqual(['Done', 'Later', 'To do'])
})

it('makes no document while nobody edits', async () => {
  const [one, two] = [await tab(), await tab()]
  await two.doc.loaded
  await one.tab.close()
  await until(() => two.doc.status.connection === 'live')
  expect(await atServer()).toEqual([])
})

it('gives way to what the server has, in every tab', async () => {
  const other = client(line.url, 'other').open('board', schema, { seed: later })
  await other.ready
  other.change(({ columns }) => columns.push('Plans'))
  await other.saved()
  const [one, two] = [await tab(), await tab()]
  await Promise.all([one.doc.loaded, two.doc.loaded])
  await until(() => [one, two].every((each) => sorted(each.doc).join() === 'Ideas,Plans'), 'what is there')
})

const extended = defineSeed(schema, ({ columns }) => columns.push('To do', 'Done', 'Ideas'))

it('is kept once if two tabs of different releases edit theirs at the same moment', async () => {
  line.cut()
  const [one, two] = [await tab(), await tab(extended)]
  one.doc.change(({ columns }) => columns.push('from one'))
  two.doc.change(({ columns }) => columns.insert(1, 'from two'))
  const all = ['To do', 'from two', 'Done', 'from one']
  for (const { doc } of [one, two]) await expect.poll(() => doc.toJSON().columns).toEqual(all)
  line.restore()
  await Promise.all([one.doc.saved(), two.doc.saved()])
  expect(await atServer()).toEqual(all.toSorted())
})

it('is added whole, like that of another device, if the two have nothing in common', async () => {
  const cards = defineSchema({ cards: list(struct({ name: text() })) })
  const [one, two] = [['plan'], ['idea', 'bug']].map((names) => {
    const seed = defineSeed(cards, (root) => names.forEach((name) => void root.cards.create({ name })))
    return origin.openTab({ url: line.url }).open('cards', cards, { seed })
  })
  await Promise.all([one.ready, two.ready])
  for (const doc of [one, two]) doc.change((root) => root.cards.get(0).name.append('s'))
  await Promise.all([one.saved(), two.saved()])
  const namesIn = (doc) => doc.toJSON().cards.map(({ name }) => name)
  for (const doc of [one, two]) await expect.poll(() => namesIn(doc).sort()).toEqual(['bug', 'ideas', 'plans'])
})

it('takes along an edit that continues those which another tab has just moved to the stored seed', async () => {
  const other = client(line.url, 'other').open('board', schema, { seed: extended })
  await other.ready
  other.change(({ columns }) => columns.push('Plans'))
  await other.saved()
  line.cut()
  const one = await tab()
  one.doc.change(({ columns }) => columns.insert(1, 'first'))
  await one.doc.durable()
  const two = origin.openTab({ misses: () => true }).open('board', schema, { seed })
  await two.ready
  line.restore()
  await one.doc.saved()
  two.change(({ columns }) => columns.insert(2, 'second'))
  for (const doc of [two, other])
    await expect.poll(() => doc.toJSON().columns).toEqual(['To do', 'first', 'second', 'Done', 'Ideas', 'Plans'])
  expect(two.refused.list).toEqual([])
})
