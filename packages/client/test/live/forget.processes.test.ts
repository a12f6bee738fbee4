/** Documents that leave the device: on demand, and when nobody opened them for long. */
import { defineSchema, orSet } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { type Client, type ClientOptions, defaultLiveLimits, systemHost } from '../../src/index.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { client as clientOf, open, until } from './support.ts'

const schema = defineSchema({ tags: orSet<string>() })
let server: ServerProcess

beforeAll(async () => {
  server = await startServer()
})
afterAll(() => server.stop())

function client(url: string, options: Partial<ClientOptions>): Client {
  return clientOf(url, 'anna', options)
}

async function edited(one: Client, id: string, tag: string) {
  const doc = one.open(id, schema)
  await doc.ready
  doc.change((root) => root.tags.add(tag))
  return doc
}

it('forgets what the server has, and comes back with it under another actor', async () => {
  const storage = memoryStore()
  const one = client(server.url, { storage })
  const doc = await edited(one, 'known', 'a')
  await doc.saved()
  await expect(one.forget('known')).rejects.toMatchObject({ code: 'CLIENT_DOCUMENT_OPEN' })
  await doc.close()
  await one.forget('known')
  expect(await storage.values('client/doc/')).toEqual([])
  const { items } = await storage.documents('acme', { limit: 10 })
  expect(items).toEqual([])
  const again = await edited(one, 'known', 'b')
  await again.saved()
  await until(() => again.root.tags.size === 2, 'both')
  await again.close()
  const offline = one.open('known', schema)
  await offline.ready
  expect([...offline.root.tags.values()].toSorted()).toEqual(['a', 'b'])
})

it('a document that is opened while it is forgotten begins anew, and keeps what is changed then', async () => {
  const one = client(closedUrl, { storage: memoryStore() })
  const closed = (await edited(one, 'reopened', 'a')).close()
  const forgotten = one.forget('reopened', { unsent: 'drop' })
  const doc = await edited(one, 'reopened', 'b')
  await Promise.all([closed, forgotten])
  await doc.close()
  const again = one.open('reopened', schema)
  await again.ready
  expect(again.toJSON()).toEqual({ tags: ['b'] })
})

it('refuses while edits are not at the server, unless they may be dropped', async () => {
  const medium = memoryMedium()
  const one = client(closedUrl, { storage: memoryStore({ medium }) })
  await (await edited(one, 'unsent', 'a')).close()
  await expect(one.forget('unsent')).rejects.toMatchObject({ code: 'CLIENT_UNSENT' })
  const doc = one.open('unsent', schema)
  await doc.ready
  expect(doc.root.tags.has('a')).toBe(true)
  await doc.close()
  await one.forget('unsent', { unsent: 'drop' })
  const empty = one.open('unsent', schema)
  await empty.ready
  expect(empty.toJSON()).toEqual({})
})

it('forgets idle documents, but not early, offline, or with unsent edits', async () => {
  const medium = memoryMedium()
  const records = async () => {
    const store = memoryStore({ medium })
    const found = await store.values('client/doc/')
    await store.close()
    return found
  }
  const first = open(server.url, 'anna', { storage: memoryStore({ medium }) })
  for (const id of ['idle', 'waits']) {
    const doc = await edited(first, id, 'a')
    await doc.saved()
    await doc.close()
  }
  await first.close()
  const away = open(closedUrl, 'anna', { storage: memoryStore({ medium }) })
  await (await edited(away, 'waits', 'b')).close()
  await away.close()
  const { openedAtMs } = JSON.parse((await records()).find(({ name }) => name.includes('idle'))?.value ?? '')
  const startLater = (ms: number, url = server.url): Client => {
    const host = { ...systemHost, nowMs: () => openedAtMs + defaultLiveLimits.idleDocumentMsMax + ms }
    return open(url, 'anna', { host, storage: memoryStore({ medium }) })
  }
  const early = startLater(-60_000)
  await until(() => early.status.online)
  expect(await early.unsent()).toEqual(['waits'])
  await early.close()
  const offline = startLater(60_000, closedUrl)
  await until(() => offline.status.lastError !== undefined)
  expect(await offline.unsent()).toEqual(['waits'])
  await offline.close()
  expect(await records()).toHaveLength(2)

  const storage = memoryStore({ medium })
  const host = { ...systemHost, nowMs: () => openedAtMs + defaultLiveLimits.idleDocumentMsMax + 60_000 }
  client(server.url, { host, storage })
  const names = async () => (await storage.values('client/doc/')).map(({ name }) => name)
  await expect.poll(names).toEqual(['client/doc/["acme","waits"]'])
})
