/** What a page stores and sends when, and what the next page finds. */
import { Doc, openSnapshot } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { afterEach, expect, it, vi } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { leftName } from '../../src/local/records.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { Computer, type ListDoc, type Page, schema } from './computer.ts'
import { client, until } from './support.ts'

let line: CuttableLine
let computer: Computer
let ben: ListDoc

afterEach(async () => {
  computer.crash()
  vi.useRealTimers()
  await line.close()
  vi.unstubAllGlobals()
})

const push = (doc: ListDoc, item: string) => doc.change(({ items }) => items.push(item))
const itemsOf = (doc: ListDoc) => [...doc.root.items].filter((item) => item !== '')
const shows = (doc: ListDoc, item: string) => until(() => itemsOf(doc).includes(item), item)
const record = () => computer.record()

async function pass(from: ListDoc, to: ListDoc, item: string): Promise<void> {
  push(from, item)
  await shows(to, item)
}

async function start(): Promise<Page> {
  const { server } = await startServer()
  line = await startProxy(server.port)
  computer = new Computer(line.url, 'doc', 600_000)
  ben = client(server.url, 'ben').open('doc', schema)
  await ben.loaded
  push(ben, '')
  await ben.saved()
  const page = await computer.open()
  await until(() => page.doc.status.connection === 'live')
  await page.doc.durable()
  return page
}

async function reopenOffline(): Promise<ListDoc> {
  line.cut()
  return (await computer.open()).doc
}

it('has stored every edit that others have seen, even if the power fails during typing', async () => {
  const { doc } = await start()
  for (const item of 'abcdef') await pass(doc, ben, item)
  computer.cutPower()
  expect(itemsOf(await reopenOffline())).toEqual([...'abcdef'])
})

it('keeps one actor over many visits', async () => {
  let { doc } = await start()
  for (let visit = 0; visit < 12; visit += 1) {
    await until(() => doc.status.connection === 'live')
    doc.change(({ items }) => items.delete(0, items.length))
    push(doc, `${visit}`)
    await doc.durable()
    computer.leave()
    doc = (await computer.open()).doc
    expect(itemsOf(doc)).toEqual([`${visit}`])
  }
  await shows(ben, '11')
  expect(openSnapshot(ben.snapshot()).version.size).toBe(2)
})

it('keeps an edit of a closed tab whose dependency is delayed on a connection that seems live', async () => {
  const { doc } = await start()
  line.silence()
  push(ben, 'a')
  await ben.saved()
  const closed = Doc.load(ben.snapshot(), { schema, actor: newActor('anna') })
  await computer.disk.setValue(leftName('acme', 'doc'), closed.change(({ items }) => items.push('b'))!.toBase64())
  const other = await computer.open()
  other.crash()
  await until(() => doc.status.connection !== 'live')
  await doc.durable()
  expect(doc.refused.list).toEqual([])
  line.cut()
  line.restore()
  await shows(ben, 'b')
})

/** A page whose actor is stored for later visits, and whose storage has just become full. */
async function startFull(): Promise<Page> {
  const page = await start()
  await pass(page.doc, ben, 'stored')
  await page.doc.saved().then(() => page.doc.durable())
  computer.isFull = true
  return page
}

it('goes on syncing with a full storage, and stores everything once there is space', async () => {
  const { doc, client } = await startFull()
  await pass(doc, ben, 'a')
  await pass(ben, doc, 'b')
  push(doc, 'c')
  await doc.saved()
  expect([doc.status.pending, doc.status.durable, client.status.lastError?.code]).toEqual([0, 0, 'CLIENT_STORAGE_FULL'])
  computer.isFull = false
  await doc.durable()
  await until(() => client.status.lastError === undefined)
  computer.cutPower()
  const next = await reopenOffline()
  expect([itemsOf(next), next.status.pending]).toEqual([['stored', 'a', 'b', 'c'], 0])
})

it.each(['a later visit', 'another tab'])('%s does not use the dots again that a full storage lacks', async (who) => {
  await start()
  computer.crash()
  const other = who === 'another tab' ? await computer.open() : undefined
  await other?.doc.close()
  const page = await computer.open()
  await pass(page.doc, ben, 'stored')
  await page.doc.saved().then(() => page.doc.durable())
  const { actor } = await record()
  computer.isFull = true
  push(page.doc, 'sent')
  await page.doc.saved()
  page.crash()
  computer.isFull = false
  line.cut()
  const next = other?.client.open('doc', schema) ?? (await computer.open()).doc
  await next.ready
  push(next, 'offline')
  await next.durable()
  expect((await record()).actor).not.toBe(actor)
  line.restore()
  await next.saved()
  await Promise.all([shows(next, 'sent'), shows(ben, 'offline')])
})

it('sends the edits that an earlier visit could neither store nor send, while the storage stays full', async () => {
  const { doc } = await startFull()
  await pass(ben, doc, 'a')
  line.cut()
  push(doc, 'b')
  computer.leave()
  line.restore()
  const next = await computer.open()
  await next.doc.saved()
  await shows(ben, 'b')
  await next.client.close()
})

it('sends an edit of a document that a full storage has never had, made before its content arrived', async () => {
  const { client: page } = await startFull()
  const theirs = client(line.url, 'cem').open('other', schema)
  await theirs.loaded
  push(theirs, 'theirs')
  await theirs.saved()
  line.cut()
  const doc = page.open('other', schema)
  await doc.ready
  push(doc, 'own')
  line.restore()
  await doc.saved()
  await shows(theirs, 'own')
  computer.isFull = false
  await doc.durable()
  computer.cutPower()
  line.cut()
  const next = (await computer.open()).client.open('other', schema)
  await next.ready
  expect(itemsOf(next).toSorted()).toEqual(['own', 'theirs'])
})

it('syncs from memory if the storage is full on the first visit', async () => {
  await start()
  computer.crash()
  computer = Object.assign(new Computer(line.url, 'doc', 600_000), { isFull: true })
  const { doc, client } = await computer.open()
  await pass(doc, ben, 'a')
  expect(client.status.storage.durable).toBe(false)
  computer.isFull = false
  await until(() => client.status.storage.durable)
})

it('sends the edits that a full storage lacks before it closes', async () => {
  const { doc, client } = await startFull()
  push(doc, 'a')
  await until(() => client.status.lastError)
  push(doc, 'b')
  await client.close()
  await shows(ben, 'b')
})
