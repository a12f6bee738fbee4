/** A disk without room: embedded stores write nothing, say so, go on reading, and write again once there is room. */
import { randomBytes } from 'node:crypto'
import { globSync, mkdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { diskSpace, fullDisk } from '../src/common/disk-space.ts'
import { levelStore } from '../src/leveldb.ts'
import { sqliteStore } from '../src/sqlite.ts'
import { change, doc, write } from './store-helpers.ts'

const directory = temporaryDirectory()
const MIB = 1024 * 1024

test.each([
  ['LevelDB', levelStore],
  ['SQLite', sqliteStore],
] as const)('%s refuses writes until there is room', async (name, open) => {
  let freeBytes = 100 * MIB
  const space = () => ({ freeBytes, sizeBytes: 1_000 * MIB })
  const store = await open({ path: join(directory, name), space })
  await write(store, 2)
  expect(store.full?.()).toBeUndefined()
  freeBytes = 10 * MIB
  await expect(store.commit(change(doc, 2))).rejects.toMatchObject({ code: 'STORE_FULL' })
  expect(store.full?.()).toMatchObject({ code: 'STORE_FULL' })
  expect(await store.head(doc)).toMatchObject({ version: 2 })
  // What a host keeps of itself is little, and it needs that to start.
  await store.setValue('own/actor', 'a')
  freeBytes = 100 * MIB
  await write(store, 1)
  expect(await store.head(doc)).toMatchObject({ version: 3 })
  await store.close()
})

type Disk = ReturnType<typeof smallDisk>

/** A disk that has only the files of one store. */
function smallDisk(name: string, sizeBytes: number) {
  const folder = join(directory, name)
  mkdirSync(folder)
  const used = () =>
    globSync(`${folder}/**`).reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0)
  return { path: join(folder, 'store'), space: () => ({ freeBytes: Math.max(0, sizeBytes - used()), sizeBytes }) }
}

/** Begins documents of 256 KiB until the store is full, and returns their keys. */
async function fill(store: Store, prefix: string) {
  const keys = []
  while (store.full?.() === undefined) {
    const key = { ...doc, id: `${prefix}${keys.length}` }
    await store.commit({
      ...change(key, 0),
      attributes: 'listed',
      entries: [{ change: randomBytes(MIB / 4), attributes: '' }],
    })
    keys.push(key)
  }
  return keys
}

describe.each([
  // With a smaller buffer, background compactions would take room at unpredictable moments.
  ['LevelDB', (disk: Disk) => levelStore({ ...disk, limits: { writeBufferBytesMax: 64 * MIB } })],
  ['SQLite', (disk: Disk) => sqliteStore({ ...disk, limits: { checkpointPagesMax: 100 } })],
  [
    'SQLite with a journal',
    (disk: Disk) => sqliteStore({ ...disk, journal: true, limits: { checkpointPagesMax: 100 } }),
  ],
] as const)('on a full disk, %s', (name, open) => {
  test('deletes documents, and uses their space again', async () => {
    const store = await open(smallDisk(`${name} deletes`, 16 * MIB))
    const keys = await fill(store, 'first/')
    const longer = { ...change(keys[0]!, 1), entries: [], attributes: 'listed again' }
    await expect(store.commit(longer)).rejects.toMatchObject({ code: 'STORE_FULL' })
    for (const key of keys) {
      await store.commit({ ...change(key, 1), entries: [], attributes: '' })
      await store.commit({ ...change(key, 1), kind: 'end' })
    }
    expect(store.full?.()).toBeUndefined()
    await write(store, 40)
    expect(await store.head(doc)).toMatchObject({ version: 40 })
    await store.close()
  })

  test('compacts documents, and uses the space of their logs again', async () => {
    const store = await open(smallDisk(`${name} compacts`, 16 * MIB))
    const snapshot = { version: 1, incarnation: 'life', bytes: Uint8Array.of(1), attributes: '' }
    for (const key of await fill(store, 'first/')) await store.compact(key, snapshot, 1)
    expect(store.full?.()).toBeUndefined()
    await write(store, 1)
    await store.close()
  })
})

test('free pages are no room if the log has none', () => {
  const isFull = (freeBytes: number, logBytes: number) => {
    const space = () => ({ freeBytes, sizeBytes: 1e12 })
    return (
      fullDisk('/data', { freeBytesMin: 32 * MIB, space, spare: () => ({ pageBytes: 1e9, logBytes }) })() !== undefined
    )
  }
  expect([isFull(0, 16 * MIB), isFull(16 * MIB, 0), isFull(MIB, MIB)]).toEqual([false, false, true])
})

test('of a small disk a part stays free, and of one that says nothing, nothing', () => {
  const isFull = (freeBytes: number, sizeBytes: number) =>
    fullDisk('/data', { freeBytesMin: 32 * MIB, space: () => ({ freeBytes, sizeBytes }) })()?.code === 'STORE_FULL'
  expect([isFull(2 * MIB, 8 * MIB), isFull(0.5 * MIB, 8 * MIB)]).toEqual([false, true])
  expect([isFull(33 * MIB, 1e12), isFull(31 * MIB, 1e12)]).toEqual([false, true])
  expect(isFull(0, 0)).toBe(false)
  expect(diskSpace(directory).sizeBytes).toBeGreaterThan(0)
  expect(diskSpace(join(directory, 'not there'))).toEqual({ freeBytes: 0, sizeBytes: 0 })
})
