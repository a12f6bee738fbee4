import { openFileStore } from '@joinery/storage/files'
import { expect, test } from 'vitest'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { openFiles } from '../../src/files.ts'
import { keep, schema, startWorld } from './world.ts'

async function startWithFiles() {
  const world = await startWorld({ files: await openFileStore({ kind: 'memory' }) })
  async function attach(id: string, size: number) {
    await world.share(id)
    const [doc, files] = [world.writer.open(id, schema), openFiles(world.writer)]
    await doc.loaded
    const file = await files.add(doc, new Blob(['x'.repeat(size)]))
    doc.change(({ cover }) => cover.set(file))
    await Promise.all([doc.saved(), files.saved()])
    await doc.close()
    return file
  }
  return { ...world, attach }
}

test('an offline start reports what the device has, and a refresh restores lost files', async () => {
  const world = await startWithFiles()
  const file = await world.attach('n1', 7)
  const before = world.start()
  const first = keep(before, { files: openFiles(before), pinned: ['n1'] })
  await first.refresh()
  const { bytes } = first.status
  await world.disconnect(before)
  await before.close()
  const ann = world.start()
  const files = openFiles(ann)
  const offline = keep(ann, { files, pinned: ['n1'] })
  const refreshed = offline.refresh()
  await expect.poll(() => offline.status).toMatchObject({ documents: 1, bytes: bytes - 7 })
  expect((await offline.availability('n1')).error).toContain('lacks 1')
  world.line.restore()
  await refreshed
  await world.disconnect(ann)
  expect([(await offline.availability('n1')).error, (await files.read('n1', file)).size]).toEqual([undefined, 7])
})

test('renewing a pin replaces a file that was damaged in the storage', async () => {
  const world = await startWithFiles()
  await world.attach('n1', 7)
  const [ann, storage] = [world.start(), memoryFileStorage()]
  const offline = keep(ann, { files: openFiles(ann, { storage }), pinned: ['n1'], limits: { pinRenewalMs: 1 } })
  await offline.refresh()
  const [file = expect.fail()] = await storage.list()
  await storage.put(file, new Blob(['damaged']))
  await expect.poll(() => offline.refresh().then(async () => (await storage.content(file))?.text())).toBe('xxxxxxx')
})

test('files are exempt from the cache limit while a pinned document refers to them', async () => {
  const world = await startWithFiles()
  await world.attach('n1', 8)
  await world.attach('n2', 20)
  const [ann, storage] = [world.start(), memoryFileStorage()]
  const sizes = async () => new Set((await storage.list()).map(({ file }) => file.size))
  const files = openFiles(ann, { storage, limits: { keptBytesMax: 10 } })
  const offline = keep(ann, { files, pinned: ['n1'] })
  await offline.pin('n2')
  await offline.refresh()
  await files.read('n3', await world.attach('n3', 6))
  expect(await sizes()).toEqual(new Set([6, 8, 20]))
  await world.attach('n1', 9)
  await offline.unpin('n2')
  await offline.refresh()
  expect(await sizes()).toEqual(new Set([6, 9]))
})

test('availability warns if a document was pinned or changed after its files were fetched', async () => {
  const world = await startWithFiles()
  for (const id of ['n1', 'n2']) await world.attach(id, 7)
  const ann = world.start()
  const offline = keep(ann, { files: openFiles(ann), pinned: ['n1'] })
  await offline.refresh()
  const doc = ann.open('n1', schema)
  const file = await world.attach('n1', 8)
  await expect.poll(() => doc.root.cover.value).toEqual(file)
  await world.disconnect(ann)
  await Promise.all([doc.close(), offline.pin('n2')])
  const errors = () => Promise.all(['n1', 'n2'].map(async (id) => (await offline.availability(id)).error))
  expect(await errors()).toEqual(Array(2).fill(expect.stringContaining('files may be missing')))
  world.line.restore()
  await offline.refresh()
  expect(await errors()).toEqual([undefined, undefined])
})
