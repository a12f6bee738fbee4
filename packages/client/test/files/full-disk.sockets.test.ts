// Integration test: starts servers for many scenarios.
/** A full disk holds up no upload, and what the server has gives way to what it lacks. */
import { defineSchema, lww } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test, vi } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { openFiles } from '../../src/files.ts'
import { inTabs, smallDisk } from './disk.ts'
import { startWorld } from './world.ts'

const limits = { retryMsMin: 5, retryMsMax: 50 }
const blobOf = (letter: string, bytes: number) => new Blob([letter.repeat(bytes)])

async function start(bytes: number) {
  const disk = smallDisk(bytes)
  const world = await startWorld()
  const ann = await world.device('ann', disk.storage)
  const kept = async () => (await disk.storage.list()).map(({ file }) => file.name)
  return { disk, world, ann, kept }
}

test('files are sent and refused on a full disk, and their records are written once there is room', async () => {
  const { disk, world, ann } = await start(1_000)
  await ann.disconnect()
  for (const text of ['one', 'two']) await ann.attach('x', text)
  disk.bytes = 0
  await ann.connect()
  await ann.saved('x')
  expect([await world.get('ann', 'x', 'one'), await world.get('ann', 'x', 'two')]).toEqual([200, 200])
  await ann.restart()
  await ann.files.saved()
  expect(ann.files.uploads.list).toEqual([])
  disk.bytes = 1_000
  await expect.poll(async () => (await disk.storage.list()).filter(({ upload }) => upload)).toEqual([])

  await ann.disconnect()
  await ann.files.add('not/an id\n', new Blob(['three']))
  disk.bytes = 0
  await ann.connect()
  await expect(ann.files.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  await ann.files.uploads.retry()
  await expect(ann.files.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  await ann.files.uploads.discard()
  await ann.files.saved()
})

test('a file that was sent on a full disk makes room for the next', async () => {
  const { disk, ann, kept } = await start(1_000)
  await ann.disconnect()
  await ann.files.add('x', blobOf('a', 900), { name: 'first' })
  await disk.fill()
  await ann.connect()
  await ann.files.saved()
  await ann.files.add('x', blobOf('b', 800), { name: 'second' })
  expect(await kept()).toEqual(['second'])
})

test('files return to a restored store from a full disk', async () => {
  const { disk, world, ann } = await start(1_000)
  await ann.attach('x', 'before')
  await ann.saved('x')
  const backup = await world.backup()
  await ann.attach('x', 'after')
  await ann.saved('x')
  await disk.fill()
  await world.restore(backup)
  await ann.connect()
  await expect.poll(() => world.get('ann', 'x', 'after')).toBe(200)
  expect(await disk.storage.list()).toHaveLength(2)
})

test('a file from before the first sign-in is sent although there is no room to move it', async () => {
  const disk = smallDisk(1_000)
  let signIn = (_key: string): void => {}
  const key = new Promise<string>((resolve) => {
    signIn = resolve
  })
  const client = (await startPeople({ files: 'memory:' })).client('ann', { auth: () => key })
  const files = openFiles(client, { storage: disk.storage, limits })
  const file = await files.add('x', blobOf('a', 900))
  signIn('ann')
  await expect.poll(() => client.status.online).toBe(true)
  await files.saved()
  expect((await files.read('x', file)).size).toBe(900)
  await files.add('x', blobOf('b', 900), { name: 'next' })
  expect(await disk.storage.list()).toMatchObject([{ file: { name: 'next' } }])
})

test('other tabs learn that a file was sent, also those that are opened later', async () => {
  const disk = smallDisk(100)
  const [{ client }, openTab] = [await startPeople({ files: 'memory:' }), inTabs(disk.storage)]
  const open = async () => {
    const own = client('ann', { nodeId: 'laptop' })
    await expect.poll(() => own.status.online).toBe(true)
    return openFiles(own, { storage: openTab(), limits })
  }
  const [first, second] = [await open(), await open()]
  await second.add('x', blobOf('a', 90))
  await Promise.all([first.saved(), second.saved()])
  await (await open()).saved()
  expect(await disk.storage.list()).toMatchObject([{ upload: {} }])
})

test('a file that cannot fit evicts nothing, and one that just fits is taken', async () => {
  const { disk, world, ann, kept } = await start(1_000)
  for (const name of ['a', 'b', 'c']) await ann.files.add('x', blobOf(name, 100), { name })
  await ann.files.saved()
  await expect(ann.files.add('x', blobOf('d', 1_000))).rejects.toMatchObject({ code: 'CLIENT_STORAGE_FULL' })
  const laptop = await world.device('ann')
  const large = await laptop.attach('x', 'e'.repeat(2_000))
  await laptop.saved('x')
  expect((await ann.files.read('x', large)).size).toBe(2_000)
  expect(await kept()).toEqual(['a', 'b', 'c'])

  await disk.fill()
  disk.bytes += 20
  await ann.files.add('x', blobOf('c', 100), { name: 'again' })
  expect(await kept()).toEqual(['a', 'b', 'again'])
  await ann.files.saved()
  await ann.files.add('x', blobOf('f', 310), { name: 'f' })
  expect(await kept()).toEqual(['f'])
})

test('a file above `keptBytesMax` displaces no other', async () => {
  const { storage } = smallDisk(10_000)
  const client = (await startPeople({ files: 'memory:' })).client('ann')
  const files = openFiles(client, { storage, limits: { keptBytesMax: 500 } })
  await files.add('x', blobOf('a', 100), { name: 'small' })
  await files.saved()
  await files.add('x', blobOf('b', 600))
  await files.saved()
  await expect.poll(() => storage.list()).toMatchObject([{ file: { name: 'small' } }])
})

/** Ten sent files of 200 kB and an unsent one, and documents whose writes need `needed` bytes of `documentDisk`. */
async function withDocuments(needed: number, documentDisk?: ReturnType<typeof smallDisk>) {
  const disk = smallDisk(10_000_000)
  const storage = memoryStore()
  const commit = storage.commit.bind(storage)
  const at = await startPeople({ files: 'memory:' })
  const client = at.client('ann', { storage, limits: { storageRetryMsMin: 5, storageRetryMsMax: 20 } })
  const files = openFiles(client, { storage: disk.storage, limits })
  const doc = client.open('x', defineSchema({ note: lww() }))
  await doc.ready
  await expect.poll(() => client.status.online).toBe(true)
  for (let i = 0; i < 10; i += 1) await files.add('x', blobOf(`${i}`, 200_000), { name: `${i}` })
  await files.saved()
  await files.add('not/an id\n', blobOf('u', 200_000), { name: 'unsent' })
  await expect(files.saved()).rejects.toThrow()
  const commits = vi.spyOn(storage, 'commit').mockImplementation(async (...args) => {
    await (documentDisk ?? disk).require(needed)
    return commit(...args)
  })
  const edit = (): Promise<void> => {
    doc.change((root) => root.note.set('an edit'))
    return doc.durable()
  }
  return { disk, commits, edit, kept: async () => (await disk.storage.list()).map(({ file }) => file.name).join() }
}

test.each([
  [1_000, '3,4,5,6,7,8,9,unsent'],
  [900_000, '6,7,8,9,unsent'],
  [2_000_000, 'unsent'],
])('sent files give way to an edit of %i bytes', async (needed, left) => {
  const { disk, edit, kept } = await withDocuments(needed)
  await disk.fill()
  await edit()
  expect(await kept()).toBe(left)
})

test('files stay if documents are on another disk', async () => {
  const other = smallDisk(0)
  const { disk, commits, edit, kept } = await withDocuments(1_000, other)
  disk.bytes = 1e9
  const before = await kept()
  const durable = edit()
  await expect.poll(() => commits.mock.calls.length).toBeGreaterThan(10)
  other.bytes = 1e9
  await durable
  await expect.poll(kept).toBe(before)
})
