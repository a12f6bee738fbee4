/** What a client outside browsers does without `nodeId`, and where it keeps unsent files. */
import { randomBytes } from 'node:crypto'
import { defineSchema, list } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { type Store, StoreError } from '@joinery/sync'
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { openFiles } from '../../src/files.ts'
import { type Client, type ClientOptions, createClient } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { clients, until } from './support.ts'

const schema = defineSchema({ items: list<string>() })
let line: CuttableLine

beforeEach(async () => {
  const { url } = await startPeople({ files: 'memory:' })
  line = await startProxy(Number(new URL(url).port))
  onTestFinished(() => line.close())
})

function start(options: Partial<ClientOptions> = {}): Client {
  const made = createClient({ url: line.url, tenant: 'acme', auth: 'ann', ...options })
  clients.push(made)
  return made
}

async function added(client: Client, item: string) {
  const doc = client.open('doc', schema)
  await doc.ready
  doc.change(({ items }) => items.push(item), { message: item })
  return doc
}

it.each([{}, { nodeId: 'phone' }])('a storage that began with %j keeps naming its device', async (options) => {
  const medium = memoryMedium()
  line.cut()
  const first = start({ ...options, storage: memoryStore({ medium }) })
  await added(first, 'offline')
  await first.close()
  line.restore()
  const second = start({ storage: memoryStore({ medium }) })
  await second.unsent()
  await until(() => second.status.pending === 0)
  await (await added(second, 'later')).saved()
  const doc = await added(start(), 'elsewhere')
  await doc.saved()
  const [elsewhere, later, offline] = (await doc.history()).entries.map(({ node }) => node)
  expect([later, offline]).toEqual([options.nodeId ?? offline, later])
  expect(elsewhere).not.toBe(later)
})

it('a new document that is opened before the storage has named the device is edited under that name', async () => {
  const medium = memoryMedium()
  await start({ nodeId: 'phone', storage: memoryStore({ medium }) }).close()
  const doc = await added(start({ storage: memoryStore({ medium }) }), 'first')
  await doc.saved()
  expect((await doc.history()).entries).toMatchObject([{ node: 'phone' }])
})

it('a storage that is neither a store nor "memory" is refused', () => {
  expect(() => start({ storage: 'phone.sqlite' as never })).toThrow('"storage" must be')
})

const filesIn = async (store: Store) => (await store.values('client/file')).length

it('an unsent file outlasts a restart in the storage of its client, and leaves it once it is sent', async () => {
  const [medium, content] = [memoryMedium(), new Uint8Array(randomBytes(4_500_000))]
  line.cut()
  const first = start({ storage: memoryStore({ medium }) })
  const file = await openFiles(first).add(await added(first, 'photo'), new Blob([content]))
  await first.close()
  line.restore()
  const storage = memoryStore({ medium })
  await openFiles(start({ storage })).saved()
  const read = await openFiles(start()).read('doc', file)
  expect(Buffer.compare(await read.bytes(), content)).toBe(0)
  expect(await filesIn(storage)).toBe(0)
})

it('a file that does not fit in the storage is refused, and leaves nothing there', async () => {
  const storage = memoryStore()
  const write = storage.setValue.bind(storage)
  vi.spyOn(storage, 'setValue').mockImplementation((name, value) =>
    value && /^client\/file-piece.*\/2$/.test(name)
      ? Promise.reject(new StoreError('STORE_FULL', 'no space'))
      : write(name, value),
  )
  const adding = openFiles(start({ storage })).add('doc', new Blob([new Uint8Array(1_000_000)]))
  await expect(adding).rejects.toMatchObject({ code: 'CLIENT_STORAGE_FULL' })
  expect(await filesIn(storage)).toBe(0)
})
