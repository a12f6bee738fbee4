/** A disk without room: embedded stores write nothing, say so, go on reading, and write again once there is room. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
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

test('of a small disk a part stays free, and of one that says nothing, nothing', () => {
  const isFull = (freeBytes: number, sizeBytes: number) =>
    fullDisk('/data', 32 * MIB, () => ({ freeBytes, sizeBytes }))()?.code === 'STORE_FULL'
  expect([isFull(2 * MIB, 8 * MIB), isFull(0.5 * MIB, 8 * MIB)]).toEqual([false, true])
  expect([isFull(33 * MIB, 1e12), isFull(31 * MIB, 1e12)]).toEqual([false, true])
  expect(isFull(0, 0)).toBe(false)
  expect(diskSpace(directory).sizeBytes).toBeGreaterThan(0)
  expect(diskSpace(join(directory, 'not there'))).toEqual({ freeBytes: 0, sizeBytes: 0 })
})
