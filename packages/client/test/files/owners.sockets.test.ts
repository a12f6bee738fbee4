// Release test: imports the server anew, because it mocks a module.
/** Several people use one origin, whose clients all keep their files in one database. */
import { defineSchema, list } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { hashOf } from '../../src/files/hash.ts'
import { type FileStorage, memoryFileStorage } from '../../src/files/storage.ts'
import { type FileValue, openFiles } from '../../src/files.ts'
import type { ClientOptions } from '../../src/index.ts'
import { discard } from '../support/discard.ts'
import { startProxy } from '../support/proxy.ts'

const origin = vi.hoisted(() => ({ files: undefined as unknown as FileStorage }))
vi.mock('../../src/browser/file-storage.ts', () => ({ browserFileStorage: () => origin.files }))

const schema = defineSchema({ files: list<FileValue>() })
const soon = () => ({ signal: AbortSignal.timeout(200) })

async function start({ hasStorage = true } = {}) {
  origin.files = memoryFileStorage()
  vi.stubGlobal('indexedDB', {})
  const at = await startPeople({ files: 'memory:' })
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(async () => {
    vi.unstubAllGlobals()
    await line.close()
  })
  const media = new Map(['ann', 'ben', 'backend'].map((name) => [name, memoryMedium()]))
  const senders = new Set<string>()
  const visit = async (name: string, options: Partial<ClientOptions> = {}) => {
    const storage = { name, open: async () => memoryStore({ medium: media.get(name) ?? memoryMedium() }) }
    const client = at.client(name, {
      url: line.url,
      nodeId: 'laptop',
      // Without a storage that answers, the client works in memory and keeps its files in the shared database.
      storage: hasStorage ? storage : { open: async () => undefined },
      fetch: (url, init) => {
        if (init.method === 'PUT') senders.add(JSON.stringify(init.headers).includes('ben') ? 'ben' : 'ann')
        return fetch(url, init as RequestInit)
      },
      ...options,
    })
    const doc = client.open('team', schema)
    await doc.ready
    return { client, doc, files: () => openFiles(client, { limits: { retryMsMin: 10, retryMsMax: 50 } }) }
  }
  const isStored = async ({ hash }: FileValue) =>
    (
      await fetch(`${at.url}/v1/docs/team/files/${hash}`, {
        headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'test', 'X-API-Key': 'backend' },
      })
    ).ok
  return { line, visit, senders, isStored }
}

/** Queues a file as 6d19412f did. */
async function queueAsBefore(text: string, scope = 'acme'): Promise<FileValue> {
  const content = new Blob([text])
  const file = { hash: await hashOf(content), size: content.size, type: 'text/plain', name: text }
  const key = { scope: JSON.stringify(['laptop', scope]), document: 'team', hash: file.hash }
  await origin.files.put({ ...key, file, usedMs: 1, upload: { addedMs: 1 } }, content)
  return file
}

test.each([true, false])('only the person who added a file sees and sends it (storage: %s)', async (hasStorage) => {
  const { line, visit, senders } = await start({ hasStorage })
  const ann = await visit('ann')
  await expect.poll(() => ann.client.status.online).toBe(true)
  line.cut()
  await expect.poll(() => ann.client.status.online).toBe(false)
  const file = await ann.files().add('team', new Blob(['scan']))
  await discard(ann.client)
  line.restore()

  const ben = await visit('ben')
  await ben.files().saved()
  expect([...senders]).toEqual([])
  await expect(ben.files().read('team', file, soon())).rejects.toMatchObject({ name: 'TimeoutError' })
  await ben.files().uploads.discard(file.hash)
  await ben.client.close()

  await (await visit('ann')).files().saved()
  expect([...senders]).toEqual(['ann'])
})

test('a file that is added before the first sign-in stays with its storage', async () => {
  const { line, visit, senders } = await start()
  line.cut()
  const ann = await visit('ann')
  await ann.files().add('team', new Blob(['scan']))
  await ann.client.close()
  line.restore()
  const ben = await visit('ben')
  await expect.poll(() => ben.client.status.online).toBe(true)
  await ben.files().saved()
  expect([...senders]).toEqual([])
  await (await visit('ann')).files().saved()
  expect([...senders]).toEqual(['ann'])
})

test.each(['sent', 'unsent'])(
  'a file of an earlier release is sent by the author of its %s reference',
  async (edit) => {
    const { line, visit, senders, isStored } = await start()
    const ann = await visit('ann')
    ann.doc.change((root) => root.files.push({ hash: '', size: 0, type: '', name: 'first' }))
    await ann.doc.saved()
    if (edit === 'unsent') line.cut()
    const file = await queueAsBefore('scan')
    ann.doc.change((root) => root.files.push(file))
    await (edit === 'sent' ? ann.doc.saved() : ann.doc.durable())
    await ann.client.close()
    line.restore()

    const ben = await visit('ben')
    await ben.files().saved()
    await ben.files().uploads.discard(file.hash)
    expect([...senders]).toEqual([])
    await ben.client.close()

    if (edit === 'unsent') line.cut()
    const back = await visit('ann')
    expect(await (await back.files().read('team', file)).text()).toBe('scan')
    line.restore()
    await back.files().saved()
    expect([...senders]).toEqual(['ann'])
    expect(await isStored(file)).toBe(true)
  },
)

test('files of an earlier release are sent by the person whom they name, and by clients with keys', async () => {
  const { visit, senders } = await start({ hasStorage: false })
  await queueAsBefore('of ben', 'acme\nuser:ben')
  await queueAsBefore('of a key')
  const unsent = async () => (await origin.files.list()).flatMap(({ upload, file }) => (upload ? file.name : []))
  const ben = await visit('ben')
  await ben.files().saved()
  expect([[...senders], await unsent()]).toEqual([['ben'], ['of a key']])
  await (await visit('backend')).files().saved()
  expect(await unsent()).toEqual([])
})

test('a file is not sent to another server, whose client has a storage of its own', async () => {
  const { line, visit, senders, isStored } = await start()
  const ann = await visit('ann')
  await expect.poll(() => ann.client.status.online).toBe(true)
  line.cut()
  await expect.poll(() => ann.client.status.online).toBe(false)
  const file = await ann.files().add('team', new Blob(['scan']))
  ann.doc.change((root) => root.files.push(file))
  await ann.client.close()
  senders.clear()
  const { url } = await startPeople({ files: 'memory:' })
  const storage = { name: 'other', open: async () => memoryStore() }
  const other = await visit('ann', { url, storage })
  await expect.poll(() => other.client.status.online).toBe(true)
  await other.files().saved()
  expect([...senders]).toEqual([])
  line.restore()
  await (await visit('ann')).files().saved()
  expect(await isStored(file)).toBe(true)
})

test.each([
  ['sent', { storeId: 'store' }],
  ['queued earlier', { upload: { addedMs: 1 } }],
])('an unsent file keeps its record if a former scope has the same content, %s', async (_, state) => {
  const { line, visit } = await start()
  const ann = await visit('ann')
  await expect.poll(() => ann.client.status.online).toBe(true)
  line.cut()
  await expect.poll(() => ann.client.status.online).toBe(false)
  const file = await ann.files().add('team', new Blob(['scan']), { name: 'new' })
  await ann.client.close()
  const unsent = await origin.files.list()
  const key = { scope: JSON.stringify(['laptop', 'acme\nuser:ann']), document: 'team', hash: file.hash }
  await origin.files.put({ ...key, file: { ...file, name: 'old' }, usedMs: 1, ...state }, new Blob(['scan']))

  const { uploads } = (await visit('ann')).files()
  await expect.poll(() => origin.files.list()).toEqual(unsent)
  await expect.poll(() => uploads.list).toMatchObject([{ file }])
})
