/** Edits of documents that were closed before the server had them: nobody has to open those again. */
import { defineSchema, list, lww, orSet, struct, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import type { Client, ClientOptions } from '../../src/index.ts'
import { recordName } from '../../src/local/records.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { newOrigin } from './origin.ts'
import { client as clientOf, open, until } from './support.ts'

const schema = defineSchema({ tags: orSet<string>(), title: lww<string>() })
let server: ServerProcess
let line: CuttableLine

beforeAll(async () => {
  server = await startServer()
  line = await startProxy(server.port)
})
afterEach(async () => {
  line.restore()
})
afterAll(async () => {
  await line.close()
  await server.stop()
})

function client(name: string, options: Partial<ClientOptions> = {}): Client {
  return clientOf(line.url, name, options)
}

async function editAndClose(one: Client, id: string, tag: string): Promise<void> {
  const doc = one.open(id, schema)
  await doc.ready
  doc.change((root) => root.tags.add(tag))
  await doc.close()
}

/** Waits until another device sees it. */
async function arrived(id: string, tag: string): Promise<void> {
  const doc = client('reader').open(id, schema)
  await until(() => doc.root.tags.has(tag), `${tag} in ${id}`)
}

it('are sent once there is a connection, and count as pending until then', async () => {
  // Fewer at a time than there are.
  const one = client('anna', { storage: memoryStore(), limits: { sendingDocumentsMax: 2 } })
  const other = one.open('elsewhere', schema)
  await until(() => other.status.connection === 'live', 'live')
  line.cut()
  await until(() => !one.status.online, 'offline')
  const ids = ['list a', 'list b', 'list c']
  for (const id of ids) await editAndClose(one, id, 'milk')
  expect(one.status.pending).toBe(3)
  line.restore()
  for (const id of ids) await arrived(id, 'milk')
  await until(() => one.status.pending === 0, 'nothing pending')
  await expect.poll(() => one.unsent()).toEqual([])
})

it('count as people do: a typed sentence is one, also after a restart', async () => {
  const medium = memoryMedium()
  const typed = defineSchema({ cards: list(struct({ title: text() })), tags: orSet<string>() })
  const before = open(closedUrl, 'dora', { storage: memoryStore({ medium }) })
  const doc = before.open('typed', typed)
  await doc.ready
  doc.change(({ cards }) => cards.push({ title: '' }, { title: '' }))
  const type = (card: number, sentence: string): void => {
    for (const letter of sentence) doc.change(({ cards }) => cards.get(card)?.title.insert(0, letter))
  }
  type(0, 'Buy some milk.')
  type(1, 'Call Anna.')
  for (const tag of ['a', 'b']) doc.change(({ tags }) => tags.add(tag))
  expect(doc.status.pending).toBe(5)
  await before.close()
  const after = open(closedUrl, 'dora', { storage: memoryStore({ medium }) })
  const again = after.open('typed', typed)
  await again.ready
  expect(again.status.pending).toBe(5)
})

it('are found after a restart', async () => {
  const medium = memoryMedium()
  const before = open(closedUrl, 'ben', { storage: memoryStore({ medium }) })
  for (const id of ['one', 'two']) await editAndClose(before, id, 'restarted')
  await before.open('never written', schema).close()
  await before.close()
  const after = client('ben', { storage: memoryStore({ medium }) })
  expect(await after.unsent()).toEqual(['one', 'two'])
  for (const id of await after.unsent()) void after.open(id, schema).close()
  for (const id of ['one', 'two']) await arrived(id, 'restarted')
  await until(() => after.status.pending === 0, 'nothing pending')
  await expect.poll(() => after.unsent()).toEqual([])
})

it('are found beside a document that cannot be read', async () => {
  const medium = memoryMedium()
  const before = open(closedUrl, 'cleo', { storage: memoryStore({ medium }) })
  for (const id of ['damaged', 'whole']) await editAndClose(before, id, 'waiting')
  await before.close()
  const store = await memoryStore({ medium })
  await store.setValue(recordName('acme', 'damaged'), '{')
  const after = open(closedUrl, 'cleo', { storage: store })
  expect(await after.unsent()).toEqual(['damaged', 'whole'])
  await expect(after.open('damaged', schema).ready).rejects.toMatchObject({ code: 'CLIENT_STORAGE' })
})

it('are found after a restart of a browser with tabs', async () => {
  line.cut()
  const origin = newOrigin(line.url)
  const before = origin.openTab()
  await editAndClose(before, 'in a tab', 'restarted')
  await before.close()
  line.restore()
  const after = origin.openTab()
  expect(await after.unsent()).toEqual(['in a tab'])
  void after.open('in a tab', schema).close()
  await arrived('in a tab', 'restarted')
  await expect.poll(() => after.unsent()).toEqual([])
  await origin.close()
})

it('wait where the document is opened again, also with another schema, and are in it', async () => {
  line.cut()
  const one = client('cleo', { storage: memoryStore() })
  await editAndClose(one, 'reopened', 'offline')
  line.restore()
  await until(() => one.status.online, 'online')
  const doc = one.open('reopened', defineSchema({ tags: orSet<string>(), title: lww<string>() }))
  await doc.ready
  expect(doc.root.tags.has('offline')).toBe(true)
  doc.change((root) => root.title.set('more'))
  await doc.saved()
  expect(doc.status.pending).toBe(0)
})

it('that the server refuses wait for somebody to decide', async () => {
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'admin', 'Content-Type': 'application/json' }
  const body = JSON.stringify({ type: 'orset', value: ['red'] })
  await fetch(`${server.url}/v1/docs/colours`, { method: 'PUT', headers, body })
  line.cut()
  const one = client('dan', { storage: memoryStore() })
  const colours = one.open('colours', schema, { type: 'orset' })
  await colours.ready
  colours.change((root) => root.title.set('no such field there'))
  await colours.close()
  expect(one.status.pending).toBe(1)
  line.restore()
  await until(() => one.status.pending === 0, 'given up')
  expect(await one.unsent()).toEqual(['colours'])
  const again = one.open('colours', schema, { type: 'orset' })
  await until(() => again.status.refused === 1, 'refused')
})
