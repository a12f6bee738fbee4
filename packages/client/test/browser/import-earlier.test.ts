/** The import of an earlier release's storage, between two stores in memory. */
import { defineSchema, list } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { DamagedRecordError } from '@joinery/sync/internal/store'
import { expect, onTestFinished, test, vi } from 'vitest'
import { openFormat5 } from '../../../storage/src/indexeddb/migrations/format-5.ts'
import { openReader } from '../../../storage/src/indexeddb/migrations/reader.ts'
import type { StoreInPage } from '../../src/browser/anchor.ts'
import { importEarlier } from '../../src/browser/migrations/import-earlier.ts'
import { type Client, createClient } from '../../src/index.ts'
import { loadRecord, loadStashed } from '../../src/local/load.ts'
import { leftName, listName, readLeft, stashedPrefix } from '../../src/local/records.ts'
import { readStored } from '../../src/local/stored-log.ts'
import { orNothing } from '../../src/tabs/shared-storage.ts'
import { LocalStorage } from '../support/local-storage.ts'
import { webLocks } from '../support/locks.ts'

vi.mock('../../../storage/src/indexeddb/migrations/reader.ts', () => ({ openReader: vi.fn() }))
vi.mock('../../../storage/src/indexeddb/migrations/format-5.ts', () => ({ openFormat5: vi.fn() }))

const schema = defineSchema({ items: list() })
const all = { limit: 100 }

/** Runs a client that never connects, and leaves its store open. */
async function visit<T>(
  store: Store,
  use: (client: Client) => Promise<T>,
  user = 'ann',
  nodeId = 'device',
): Promise<T> {
  const openSocket = () => Object.assign(new EventTarget(), { close() {} }) as never
  const client = createClient({ url: 'http://localhost', tenant: 'acme', nodeId, user, storage: store, openSocket })
  return use(client).finally(() => client.close())
}

const adding =
  (...added: string[]) =>
  async (client: Client) => {
    const doc = client.open('doc', schema)
    await doc.ready
    for (const item of added) doc.change(({ items }) => items.push(item))
    await doc.durable()
    return doc.root.items.toJSON().toSorted()
  }
const shown = adding()
const forgetting = (client: Client) => client.forget('doc', { unsent: 'drop' })

function readerOf(earlier: Store) {
  return {
    async list() {
      const pages = await Promise.all((await earlier.tenants(all)).items.map((each) => earlier.documents(each, all)))
      return { storeId: 'id', values: await earlier.values(''), documents: pages.flatMap(({ items }) => items) }
    },
    content: vi.fn((key) => readStored(earlier, key).then((found) => found && { head: found.head, ...found.content })),
    close() {},
    clear: vi.fn(async () => {}),
  }
}

function device(format: 4 | 5 = 4) {
  const open = (): Store => Object.assign(memoryStore({ medium: memoryMedium() }), { close: async () => {} })
  const [earlier, store] = [open(), open()]
  const reader = readerOf(earlier)
  vi.mocked(openReader).mockResolvedValue(format === 4 ? reader : undefined)
  vi.mocked(openFormat5).mockResolvedValue(format === 5 ? reader : undefined)
  const locks = webLocks()
  const run = () =>
    importEarlier({ name: 'app', store, locks, signal: new AbortController().signal } as unknown as StoreInPage)
  return { earlier, store, reader, locks, run }
}

const stash = (store: Store, ...ids: string[]) =>
  store.setValue(`${stashedPrefix('acme', 'doc')}0`, JSON.stringify(ids.map((id) => ({ id, change: id }))))

test.each([4, 5] as const)(
  'an import of format %i that ends at any write is completed by the next one',
  async (format) => {
    for (let count = 0, isDone = false; !isDone; count += 1) {
      const { earlier, store, reader, run } = device(format)
      await visit(earlier, adding('a', 'b'))
      await stash(earlier, 'refused')
      await earlier.setValue('client/encrypted/key/pin', 'sealed')
      let left = count
      const write = store.setValue.bind(store)
      store.setValue = (...args) => (left-- === 0 ? Promise.reject(new Error('crash')) : write(...args))
      isDone = await run().then(
        () => true,
        () => false,
      )
      left = -1
      expect([reader.clear.mock.calls.length, (await store.values('client/node/')).length]).toEqual([+isDone, +isDone])
      await run()
      expect(await visit(store, shown)).toEqual(['a', 'b'])
      expect(await loadStashed(store, 'acme', 'doc')).toMatchObject([{ id: 'refused' }])
      expect(await store.value('client/encrypted/key/pin')).toBe('sealed')
      await visit(store, forgetting)
      expect(await visit(store, shown)).toEqual([])
    }
  },
)

test('while an earlier tab owns its database, the storage counts as unavailable', async () => {
  const { earlier, store, reader, locks, run } = device()
  await visit(earlier, adding('a'))
  const leave = await new Promise<() => void>(
    (held) => void locks.request('joinery:app', {}, () => new Promise<void>(held)),
  )
  const signal = AbortSignal.timeout(50)
  vi.spyOn(AbortSignal, 'timeout').mockReturnValueOnce(signal)
  onTestFinished(() => void vi.restoreAllMocks())
  expect(await orNothing(run().then(() => store))).toBeUndefined()
  expect(reader.content).not.toHaveBeenCalled()
  leave()
  await run()
  expect(await visit(store, shown)).toEqual(['a'])
})

test('a database that is written during its import is imported again before it is deleted', async () => {
  const { earlier, store, reader, run } = device(5)
  await visit(earlier, adding('a'))
  const read = reader.content.getMockImplementation()!
  reader.content.mockImplementationOnce(async (key) => {
    const content = await read(key)
    await visit(earlier, adding('b'))
    return content
  })
  await run()
  await vi.waitFor(() => expect(reader.clear).toHaveBeenCalledOnce())
  expect(await visit(store, shown)).toEqual(['a', 'b'])
})

test('edits that format 5 has imported but not merged are kept, and its notes on sent logs are not', async () => {
  const [first, second] = [device(4), device(5)]
  await visit(first.store, adding('a'))
  await visit(first.earlier, adding('b'))
  vi.mocked(openReader).mockResolvedValueOnce(first.reader)
  vi.mocked(openFormat5).mockResolvedValueOnce(undefined)
  await first.run()
  await first.store.setValue('client/sent/"acme"', '["1/0/doc"]')
  Object.assign(second.reader, readerOf(first.store))
  await second.run()
  expect(await second.store.values('client/sent/')).toEqual([])
  expect(await visit(second.store, shown)).toEqual(['a', 'b'])
})

test('updates whose commit a page had deferred are kept for the edits that depend on them', async () => {
  const { store, run } = device()
  const texts = new LocalStorage()
  vi.stubGlobal('localStorage', texts)
  onTestFinished(() => void vi.unstubAllGlobals())
  texts.setItem('joinery-page-updates:app/["acme","doc"]/actor', 'AAAA,BBBB')
  texts.setItem('joinery-page-updates:app/["acme","spoilt"]/actor', '?')
  texts.setItem('joinery-page-ends:app/["acme","doc"]/actor', '/suffix,7')
  texts.setItem('joinery-page-updates:other/["acme","doc"]/actor', 'CCCC')
  await run()
  expect(readLeft(await store.value(leftName('acme', 'doc')))).toEqual([[], ['AAAA', 'BBBB']])
  expect(Object.keys(texts)).toEqual(['joinery-page-updates:other/["acme","doc"]/actor'])
})

test('of a database that was used after its import, only changes are read, and both sides keep their actor', async () => {
  const { earlier, store, reader, run } = device()
  await visit(earlier, adding('a'))
  for (let i = 0; i < 2; i += 1) await run()
  expect(reader.content).toHaveBeenCalledOnce()
  await visit(store, adding('b'))
  await visit(earlier, adding('c'))
  expect((await loadRecord(store, 'acme', 'doc'))?.actor).not.toBe((await loadRecord(earlier, 'acme', 'doc'))?.actor)
  await run()
  expect(await visit(store, shown)).toEqual(['a', 'b', 'c'])
  expect(await store.values('client/left/')).toEqual([])
})

test('what was dropped after an import stays dropped', async () => {
  const { earlier, store, run } = device()
  await visit(earlier, adding('a'))
  await stash(earlier, 'first')
  await earlier.setValue('client/offline/"acme"/pins/"doc"', '"doc"')
  await run()
  await visit(store, forgetting)
  await store.setValue('client/offline/"acme"/pins/"doc"', undefined)
  await stash(earlier, 'first', 'second')
  await run()
  expect(await visit(store, shown)).toEqual([])
  expect(await loadStashed(store, 'acme', 'doc')).toMatchObject([{ id: 'second' }])
  expect(await store.values('client/offline/')).toEqual([])
})

test('data stays with its user if the databases have different first users', async () => {
  const { earlier, store, run } = device()
  await visit(store, adding('ann 1'))
  await visit(earlier, adding('ben'), 'ben')
  await visit(earlier, adding('ann 2'))
  await earlier.setValue(listName('acme', 'notes'), 'rows')
  await run()
  expect([await visit(store, shown), await visit(store, shown, 'ben')]).toEqual([['ann 1', 'ann 2'], ['ben']])
  expect(await store.values('client/list/')).toEqual([{ name: listName('acme\nuser:ben', 'notes'), value: 'rows' }])
})

test('a damaged document is reported until it is forgotten, and its database stays', async () => {
  const { earlier, store, reader, run } = device()
  await visit(earlier, adding('a'))
  reader.content.mockRejectedValue(new DamagedRecordError({ type: 'change', tenant: 'acme', id: 'doc' }))
  await run()
  await expect(visit(store, shown)).rejects.toMatchObject({ code: 'CLIENT_STORAGE_DAMAGED' })
  await visit(store, forgetting)
  await run()
  expect([await visit(store, shown), reader.clear.mock.calls]).toEqual([[], []])
})

test.each([
  ['another node', (earlier: Store) => visit(earlier, adding('b'), 'ann', 'other')],
  ['the application', (earlier: Store) => earlier.setValue('own', 'value')],
])('a database with data of %s stays', async (_, fill) => {
  const { earlier, store, reader, run } = device()
  await visit(store, adding('a'))
  await fill(earlier)
  await run()
  expect([await visit(store, shown), reader.clear.mock.calls]).toEqual([['a'], []])
})
