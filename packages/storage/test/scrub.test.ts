/** Deleted data leaves the files of a store when it is scrubbed. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { levelStore } from '../src/leveldb.ts'
import { sqliteStore } from '../src/sqlite.ts'

/** Without repetitions, so that compression leaves it readable. */
const SECRET = 'Zq7Xw2Vk9Jm4Hp'
/** These files name the first and last key of each table. */
const LEVELDB_METADATA = /^(MANIFEST|LOG)/
const key = { tenant: 'acme', id: 'plan' }
const append = { key, incarnation: 'one', entries: [{ change: Uint8Array.of(1), attributes: '' }] }

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-scrub-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

const hasSecret = (folder: string, except = /^$/): boolean =>
  readdirSync(folder, { recursive: true, withFileTypes: true }).some(
    (file) =>
      file.isFile() &&
      !except.test(file.name) &&
      readFileSync(join(file.parentPath, file.name), 'latin1').includes(SECRET),
  )

async function writeAndDelete(store: Store): Promise<void> {
  const entries = Array.from({ length: 25 }, () => ({ change: new Uint8Array(500), attributes: SECRET }))
  await store.commit({ ...append, kind: 'begin', expectedVersion: 0, attributes: SECRET, entries })
  await store.commit({ ...append, kind: 'append', expectedVersion: 25, entries })
  await store.commit({ ...append, kind: 'append', expectedVersion: 50, attributes: 'kept' })
  await store.compact(key, { version: 51, incarnation: 'one', bytes: Uint8Array.of(7), attributes: '' }, 51)
}

const stores = [
  ['SQLite', (folder: string) => sqliteStore({ path: join(folder, 'store') })],
  ['SQLite with a journal', (folder: string) => sqliteStore({ path: join(folder, 'store'), journal: true })],
  ['LevelDB', (folder: string) => levelStore({ path: folder })],
] as const

test.each(stores)('%s keeps nothing that was deleted, and everything else', async (_, open) => {
  const folder = newFolder()
  const store = await open(folder)
  await writeAndDelete(store)
  expect(hasSecret(folder)).toBe(true)
  await Promise.all([store.setValue('before', 'a'), store.scrub?.(), store.setValue('during', 'b')])
  expect(hasSecret(folder)).toBe(false)
  await store.commit({ ...append, kind: 'append', expectedVersion: 51 })
  await store.close()
  const again = await open(folder)
  onTestFinished(() => again.close())
  expect(again.identity).toEqual({ storeId: store.identity.storeId, continuous: true })
  expect(await again.head(key)).toMatchObject({ version: 52, attributes: 'kept' })
  expect(await again.log(key, { after: 51, limit: 10 })).toHaveLength(1)
  expect(await again.values('')).toHaveLength(2)
})

test.each(stores)('%s keeps neither the content nor the name of a forgotten document', async (_, open) => {
  const folder = newFolder()
  const store = await open(folder)
  onTestFinished(() => store.close())
  const named = { ...key, id: SECRET }
  const entries = [{ change: Buffer.from(SECRET), attributes: '' }]
  await store.commit({ ...append, key: named, kind: 'begin', expectedVersion: 0, attributes: SECRET, entries })
  await store.compact(named, { version: 1, incarnation: 'one', bytes: Buffer.from(SECRET), attributes: '' }, 0)
  await store.scrub?.()
  expect(hasSecret(folder, LEVELDB_METADATA)).toBe(true)
  await store.forget?.([named])
  await store.scrub?.()
  expect(hasSecret(folder, LEVELDB_METADATA)).toBe(false)
})

test('a SQLite file above the limit is not rewritten, and the result says what to do', async () => {
  const store = await sqliteStore({ path: join(newFolder(), 'store'), limits: { scrubBytesMax: 4_096 } })
  onTestFinished(() => store.close())
  expect(await store.scrub?.()).toContain('run VACUUM')
})
