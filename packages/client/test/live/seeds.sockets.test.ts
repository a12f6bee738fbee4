/** Documents with initial content, begun on several devices, online and offline. */
import { defineSchema, defineSeed, list, lww, pnCounter, type Seed, struct } from '@joinery/core'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { startServer, type TestServer } from '../../../server/test/live/harness.ts'
import type { OpenDoc } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { client, clients, until } from './support.ts'

const schema = defineSchema({
  title: lww<string>(),
  columns: list(struct({ name: lww<string>(), cards: list<string>() })),
  votes: pnCounter(),
})
type Doc = OpenDoc<typeof schema.fields>

const columns =
  (...names: string[]) =>
  (root: Doc['root']) => {
    for (const name of names) root.columns.create({ name })
  }
const seed = defineSeed(schema, columns('To do', 'Doing', 'Done'))
const later = defineSeed(schema, columns('Ideas', 'Plans'))

let at: TestServer
let line: CuttableLine
let id = 0

beforeEach(async () => {
  at = await startServer()
  line = await startProxy(at.server.port)
  id += 1
})
afterEach(async () => {
  line.restore()
  await line.close()
})

interface Options {
  readonly seed?: Seed | undefined
  readonly medium?: MemoryMedium
}

/** Over the line that can be cut, unless another address is given. */
async function opened(node: string, options: Options = { seed }, url = line.url): Promise<Doc> {
  const { medium } = options
  const doc = client(url, node, medium && { storage: memoryStore({ medium }) }).open(`board-${id}`, schema, {
    ...(options.seed && { seed: options.seed }),
  })
  await doc.ready
  return doc
}

const names = (doc: Doc): (string | undefined)[] => doc.toJSON().columns?.map(({ name }) => name) ?? []
const cards = (doc: Doc): string[] => doc.toJSON().columns?.flatMap((column) => column.cards ?? []) ?? []
const add = (doc: Doc, card: string): boolean => doc.change((root) => root.columns.get(0)?.cards.push(card))

async function stored(): Promise<number> {
  const { items } = await at.store.documents('acme', { limit: 10 })
  return items.length
}

it('an edit of what a seed has set is unsaved until the server has it', async () => {
  const titled = defineSeed(schema, (root) => root.title.set('Untitled'))
  line.cut()
  const doc = await opened('ann', { seed: titled })
  expect(doc.status.pending).toBe(0)
  doc.change((root) => root.title.set('Plan'))
  expect(doc.status.pending).toBe(1)
})

describe('a seed', () => {
  it('is there once when two devices begin the document offline and edit it', async () => {
    line.cut()
    const [phone, laptop] = await Promise.all([opened('phone'), opened('laptop')])
    expect(names(phone)).toEqual(['To do', 'Doing', 'Done'])
    expect(phone.status).toMatchObject({ known: false, pending: 0 })
    add(phone, 'bread')
    add(laptop, 'milk')
    expect(phone.status).toMatchObject({ known: true, pending: 1 })
    line.restore()
    await Promise.all([phone.saved(), laptop.saved(), phone.loaded, laptop.loaded])
    for (const doc of [phone, laptop]) {
      await until(() => cards(doc).length === 2, 'both cards')
      expect(names(doc)).toEqual(['To do', 'Doing', 'Done'])
      expect(doc.refused.list).toEqual([])
    }
    expect(phone.snapshot()).toEqual(laptop.snapshot())
  })

  it('does not make a document by itself: that takes an edit', async () => {
    const doc = await opened('phone')
    await doc.loaded
    expect([names(doc).length, await stored()]).toEqual([3, 0])
    add(doc, 'bread')
    await doc.saved()
    expect(await stored()).toBe(1)
  })

  it('is not added to a document that exists, with content or with another seed', async () => {
    const first = await opened('phone', { seed: later })
    first.change((root) => root.title.set('Ours'))
    await first.saved()
    const second = await opened('laptop')
    await second.loaded
    expect(second.toJSON()).toEqual(first.toJSON())
    expect(names(second)).toEqual(['Ideas', 'Plans'])
  })

  it('survives a restart with the edits that were made on it', async () => {
    const medium = memoryMedium()
    line.cut()
    const before = await opened('phone', { seed, medium })
    add(before, 'bread')
    await before.durable()
    await clients.pop()?.close()
    const again = await opened('phone', { seed, medium })
    expect([names(again), cards(again)]).toEqual([['To do', 'Doing', 'Done'], ['bread']])
    expect(again.status.pending).toBe(1)
    line.restore()
    await again.saved()
    const other = await opened('laptop')
    await other.loaded
    expect(other.toJSON()).toEqual(again.toJSON())
  })

  it('is there once, too, where the storage answers late and has the document', async () => {
    const medium = memoryMedium()
    line.cut()
    const before = await opened('phone', { seed, medium })
    add(before, 'bread')
    await before.durable()
    await clients.pop()?.close()
    let hasAnswered = false
    const storage = { open: async () => (hasAnswered ? memoryStore({ medium }) : undefined) }
    const here = client(line.url, 'phone', { storage, limits: { storageRetryMsMin: 10, storageRetryMsMax: 20 } })
    const late = here.open(`board-${id}`, schema, { seed })
    await late.ready
    add(late, 'milk')
    hasAnswered = true
    await until(() => cards(late).length === 2, 'both cards')
    expect(names(late)).toEqual(['To do', 'Doing', 'Done'])
    line.restore()
    await late.saved()
    const other = await opened('laptop')
    await other.loaded
    expect(other.toJSON()).toEqual(late.toJSON())
  })

  it('gives way to that of another release, if what was edited meanwhile does not need it', async () => {
    line.cut()
    const old = await opened('phone', { seed: later })
    old.change((root) => {
      root.title.set('Ours')
      root.votes.increment()
    })
    const first = await opened('laptop', { seed }, at.server.url)
    add(first, 'bread')
    await first.saved()
    line.restore()
    await Promise.all([old.saved(), old.loaded])
    await until(() => first.root.title.value === 'Ours', 'the edit')
    expect(first.toJSON()).toMatchObject({ title: 'Ours', votes: 1 })
    expect([names(old), names(first)]).toEqual([names(first), ['To do', 'Doing', 'Done']])
  })

  it('of another release stays beside the first, where an edit builds on it', async () => {
    line.cut()
    const old = await opened('phone', { seed: later })
    add(old, 'fly')
    const first = await opened('laptop', { seed }, at.server.url)
    add(first, 'bread')
    await first.saved()
    line.restore()
    await old.saved()
    await until(() => cards(first).length === 2, 'both cards')
    expect(names(first).toSorted()).toEqual(['Doing', 'Done', 'Ideas', 'Plans', 'To do'])
    await until(() => cards(old).length === 2, 'both cards')
    expect(old.snapshot()).toEqual(first.snapshot())
  })

  it('is no edit of somebody who may not write, and is there again when that one is discarded', async () => {
    const { server } = await startServer({ policy: ({ action }) => action === 'read' || 'look, do not touch' })
    const doc = await opened('guest', { seed }, server.url)
    add(doc, 'bread')
    await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
    expect(doc.refused.list).toMatchObject([
      { message: 'look, do not touch', patches: [{ path: ['columns', 0, 'cards'] }] },
    ])
    expect(doc.status).toMatchObject({ pending: 1, refused: 1 })
    await doc.refused.discard()
    expect([doc.refused.list, names(doc), cards(doc)]).toEqual([[], ['To do', 'Doing', 'Done'], []])
  })

  it('stays with the edits behind one that is discarded', async () => {
    const { server } = await startServer({ policy: ({ fields }) => !fields?.includes('title') || 'not the title' })
    line.redirect(server.port)
    line.cut()
    const doc = await opened('guest')
    doc.change((root) => root.title.set('Mine'))
    add(doc, 'bread')
    line.restore()
    await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
    await doc.refused.discard()
    await doc.saved()
    const other = await opened('other', {}, server.url)
    await other.loaded
    expect(other.toJSON()).toEqual({
      columns: [{ name: 'To do', cards: ['bread'] }, { name: 'Doing' }, { name: 'Done' }],
    })
  })

  it('may come from whoever opens the document next, and must be the same', async () => {
    const here = client(line.url, 'phone')
    const board = here.open('board', schema)
    await board.loaded
    expect(names(board)).toEqual([])
    expect(here.open('board', schema, { seed })).toBe(board)
    await until(() => names(board).length === 3, 'the seed')
    add(board, 'bread')
    await board.saved()
    const other = client(line.url, 'laptop').open('board', schema)
    await other.loaded
    expect(other.toJSON()).toEqual(board.toJSON())
    expect(() => here.open('board', schema, { seed: later })).toThrow(/seed/)
    expect(() => here.open('other', defineSchema({}), { seed })).toThrow(/schema/)
  })

  it('that comes late is not added to what is there', async () => {
    const here = client(line.url, 'phone')
    const board = here.open('board', schema)
    await board.ready
    board.change((root) => root.title.set('Ours'))
    here.open('board', schema, { seed })
    await board.saved()
    expect(board.toJSON()).toEqual({ title: 'Ours' })
  })
})

describe('loaded', () => {
  it('waits for the server once, and never again', async () => {
    const medium = memoryMedium()
    line.cut()
    const doc = await opened('phone', { medium })
    let isLoaded = false
    const waiting = doc.loaded.then(() => {
      isLoaded = true
    })
    doc.change((root) => root.title.set('Ours'))
    await doc.durable()
    expect(isLoaded).toBe(false)
    line.restore()
    await waiting
    await doc.saved()
    await clients.pop()?.close()
    line.cut()
    const again = await opened('phone', { medium })
    await again.loaded
    expect(again.root.title.value).toBe('Ours')
  })

  it('rejects where the document cannot be read, and when it is closed first', async () => {
    const doc = client(line.url, 'phone').open('no\u0001id', schema)
    await expect(doc.loaded).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
    line.cut()
    const other = await opened('laptop')
    void other.close()
    await expect(other.loaded).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
  })
})
