/** Failures of the storage in work that runs in the background. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defineSchema, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { sqliteStore } from '@joinery/storage/sqlite'
import { DamagedRecordError, type Store, StoreError } from '@joinery/sync'
import { expect, test, vi } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import type { Client, StorageProvider } from '../../src/index.ts'
import { KeptDocuments } from '../../src/lists/kept-documents.ts'
import { sharedDocuments } from '../../src/lists/shared.ts'
import { documentKey, recordName, sharedName, userName } from '../../src/local/records.ts'
import { client, flakyStore } from './support.ts'

const schema = defineSchema({ body: text() })

async function write(client: Client, id: string): Promise<void> {
  const doc = client.open(id, schema)
  await doc.ready
  doc.change((root) => root.body.insert(0, 'hello'))
  await doc.saved()
  await doc.close()
}

test('who uses the device is written again after a failure, which the status shows', async () => {
  const { client } = await startPeople()
  const storage = memoryStore()
  const setValue = storage.setValue.bind(storage)
  const failing = vi.spyOn(storage, 'setValue').mockImplementation(async (name, value) => {
    if (name === userName('acme')) throw new StoreError('STORE_FULL', 'the disk is full')
    await setValue(name, value)
  })
  const ann = client('ann', { storage, limits: { storageRetryMsMin: 10, storageRetryMsMax: 50 } })
  await expect.poll(() => ann.status.lastError?.code).toBe('CLIENT_STORAGE_FULL')
  failing.mockRestore()
  await expect.poll(() => storage.value(userName('acme'))).toContain('ann')
  await expect.poll(() => ann.status.lastError).toBeUndefined()
})

test('a client whose files are deleted goes on in memory, and says so', async () => {
  const server = await startPeople()
  const folder = mkdtempSync(join(tmpdir(), 'joinery-gone-'))
  const storage = await sqliteStore({ path: join(folder, 'store') })
  const ann = server.client('ann', { storage })
  const doc = ann.open('diary', schema)
  await doc.ready
  rmSync(folder, { recursive: true })
  doc.change((root) => root.body.insert(0, 'still sent'))
  await doc.saved()
  await write(ann, 'later')
  await expect.poll(() => ann.status.storage).toEqual({ durable: false, warning: expect.stringContaining('in memory') })
  await ann.close()
  await expect(storage.value('any')).rejects.toMatchObject({ code: 'STORE_CLOSED' })
})

test('forget rejects if a full storage keeps the content, and removes it the next time', async () => {
  const storage = memoryStore()
  const ann = (await startPeople()).client('ann', { storage })
  await write(ann, 'diary')
  vi.spyOn(storage, 'commit').mockRejectedValueOnce(new StoreError('STORE_FULL', 'the disk is full'))
  await expect(ann.forget('diary')).rejects.toMatchObject({ code: 'CLIENT_STORAGE_FULL' })
  await ann.forget('diary')
  expect(await storage.head(documentKey('acme', 'diary', 0))).toMatchObject({ deleted: true })
})

test('a damaged record does not keep other idle documents from being forgotten', async () => {
  const { client } = await startPeople()
  const medium = memoryMedium()
  const first = client('ann', { storage: memoryStore({ medium }) })
  await write(first, 'idle')
  await first.close()
  const storage = memoryStore({ medium })
  const record = JSON.parse((await storage.value(recordName('acme', 'idle'))) as string)
  await storage.setValue(recordName('acme', 'idle'), JSON.stringify({ ...record, openedAtMs: 0 }))
  await storage.setValue(recordName('acme', 'damaged'), '{"gener')
  client('ann', { storage })
  await expect.poll(() => storage.value(recordName('acme', 'idle'))).toBeUndefined()
  expect(await storage.value(recordName('acme', 'damaged'))).toBe('{"gener')
})

test('a damaged list of shared documents is replaced by that of the server', async () => {
  const storage = memoryStore()
  await storage.setValue(sharedName('acme'), '[{"id":')
  const shared = sharedDocuments((await startPeople()).client('ann', { storage }))
  await expect.poll(() => storage.value(sharedName('acme'))).toBe('[]')
  expect(shared.isLive).toBe(true)
})

test('a list keeps its other documents if one is open with another schema', async () => {
  const ann = (await startPeople()).client('ann')
  ann.open('a', defineSchema({ title: text() }))
  const opened: string[] = []
  const kept = new KeptDocuments((id) => {
    const doc = ann.open(id, schema)
    opened.push(id)
    return doc
  })
  kept.keep(['a', 'b', 'c'])
  expect(opened).toEqual(['b', 'c'])
})

test('a document whose record fails its checksum is reported, and can be forgotten and fetched again', async () => {
  const storage = memoryStore()
  const ann = (await startPeople()).client('ann', { storage })
  await write(ann, 'diary')
  const id = recordName('acme', 'diary')
  const [value, damaged] = [storage.value.bind(storage), await storage.value(id)]
  vi.spyOn(storage, 'value').mockImplementation(async (name) => {
    const found = await value(name)
    if (name === id && found === damaged) throw new DamagedRecordError({ type: 'value', id })
    return found
  })
  const refused = ann.open('diary', schema)
  await expect(refused.ready).rejects.toMatchObject({ code: 'CLIENT_STORAGE_DAMAGED' })
  await refused.close()
  await ann.forget('diary', { unsent: 'drop' })
  const doc = ann.open('diary', schema)
  await doc.loaded
  expect(`${doc.root.body}`).toBe('hello')
})

test('an edit is stored once if its write took effect but was reported as failed', async () => {
  const storage = memoryStore()
  const commit = storage.commit.bind(storage)
  vi.spyOn(storage, 'commit').mockImplementationOnce(async (written) => {
    await commit(written)
    doc.change(({ body }) => body.insert(1, 'b'))
    throw new StoreError('STORE_UNKNOWN', 'no answer')
  })
  const doc = client(closedUrl, 'ann', { storage, limits: { storageRetryMsMin: 1 } }).open('diary', schema)
  await doc.ready
  const { undo } = doc
  doc.change(({ body }) => body.insert(0, 'a'))
  await doc.durable()
  expect([doc.toJSON(), (await storage.head(documentKey('acme', 'diary', 0)))?.version]).toEqual([{ body: 'ab' }, 2])
  while (undo.canUndo) undo.undo()
  expect(doc.root.body.toString()).toBe('')
})

test("an application's own write-ahead log brings back an edit that the store never got", async () => {
  const kept = new Map<number, Uint8Array>()
  const writeAhead: StorageProvider['writeAhead'] = {
    put: (_tenant, _id, { last, bytes }) => kept.set(last, bytes),
    drop: (_tenant, _id, { last }) => kept.delete(last),
    leftBehind: async () => [...kept.values()],
    documents: () => [],
    forget: () => kept.clear(),
  }
  const open = (store: Store) =>
    client(closedUrl, 'ann', { storage: { open: async () => store, writeAhead } }).open('diary', schema)
  const disk = flakyStore()
  disk.isFull = true
  const first = open(disk.store)
  await first.ready
  first.change(({ body }) => body.insert(0, 'kept'))
  const next = open(memoryStore())
  await next.durable()
  expect([next.toJSON(), next.status.pending, kept.size]).toEqual([{ body: 'kept' }, 1, 0])
  disk.isFull = false
})
