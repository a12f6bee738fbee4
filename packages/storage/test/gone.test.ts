/** A store whose files are deleted, moved or replaced while it is open. */
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { levelStore } from '../src/leveldb.ts'
import { sqliteStore } from '../src/sqlite.ts'
import { change, changesOf, doc, write } from './store-helpers.ts'

const root = temporaryDirectory()
const GONE = { code: 'STORE_GONE' }
let folders = 0

function newFolder(): string {
  folders += 1
  const folder = join(root, `${folders}`)
  mkdirSync(folder)
  return folder
}

function remove(folder: string, names: RegExp): void {
  const found = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => names.test(name))
  expect(found).not.toEqual([])
  for (const name of found) rmSync(join(folder, name), { recursive: true })
}

describe.each([
  ['SQLite', sqliteStore, [/^store$/, /-wal$/]],
  [
    'SQLite with a journal',
    ({ path }: { path: string }) => sqliteStore({ path, journal: true }),
    [/^store$/, /-wal$/, /journal$/],
  ],
  ['LevelDB', levelStore, [/^store$/, /\.log$/, /LOCK$/]],
])('%s', (_, openAt, parts) => {
  async function open(folder: string) {
    const store = await openAt({ path: join(folder, 'store') })
    onTestFinished(() => store.close())
    return store
  }

  test.each(parts)('acknowledges no write after %s is deleted', async (names) => {
    const folder = newFolder()
    const store = await open(folder)
    await write(store, 1)
    remove(folder, names)
    await expect(store.commit(change(doc, 1))).rejects.toMatchObject(GONE)
    await expect(store.lost).resolves.toMatchObject(GONE)
    await expect(store.setValue('a', 'b')).rejects.toMatchObject(GONE)
    await expect(store.head(doc)).rejects.toMatchObject(GONE)
  })

  test('is lost without a write, and keeps what it has acknowledged if it was moved', async () => {
    const [folder, moved] = [newFolder(), newFolder()]
    const store = await open(folder)
    await write(store, 2)
    renameSync(folder, moved)
    await expect(store.lost).resolves.toMatchObject(GONE)
    await store.close()
    const copy = newFolder()
    cpSync(moved, copy, { recursive: true })
    expect(await changesOf(await open(copy))).toHaveLength(2)
  })

  test('leaves alone the store that has taken its place', async () => {
    const [folder, other] = [newFolder(), newFolder()]
    const [old, replacement] = [await open(folder), await open(other)]
    await write(old, 5)
    await write(replacement, 1)
    rmSync(folder, { recursive: true })
    // The files of a running server.
    cpSync(other, folder, { recursive: true })
    await expect(old.commit(change(doc, 5))).rejects.toMatchObject(GONE)
    await old.close()
    expect(await changesOf(await open(folder))).toHaveLength(1)
  })

  test('is not lost through new logs, scrubs or the loss of its fence', async () => {
    const folder = newFolder()
    const limits = { writeBufferBytesMax: 65_536, checkpointPagesMax: 10 }
    const store = await openAt({ path: join(folder, 'store'), limits })
    onTestFinished(() => store.close())
    remove(folder, /fence$/)
    for (let i = 0; i < 40; i += 1) {
      await Promise.all([i % 10 === 0 && store.scrub?.(), store.commit(change(doc, i, 'x'.repeat(30_000)))])
    }
    expect(await changesOf(store)).toHaveLength(40)
  })
})
