/** `forget` removes all records of a damaged document. */
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { structureOf } from '../src/common/structure.ts'
import { type Database, openDatabase } from '../src/leveldb/database.ts'
import { headKey, logKey } from '../src/leveldb/keys.ts'
import { defaultLevelLimits } from '../src/leveldb/limits.ts'
import { levelStore } from '../src/leveldb.ts'
import { nodeDriver } from '../src/sqlite/driver.ts'
import { sqliteStore } from '../src/sqlite.ts'
import { begin, doc, docAt, snapshotOf, tenantLogOf } from '../src/testing/case.ts'

const directory = temporaryDirectory()

async function expectForgotten(open: () => Promise<Store>, damage: () => Promise<void>): Promise<void> {
  const before = await open()
  await before.commit(begin(doc, { changes: ['a', 'b', 'c', 'd'] }))
  await before.compact(doc, snapshotOf(1), 1)
  await before.commit(begin(docAt('other')))
  await before.close()
  await damage()
  const store = await open()
  onTestFinished(() => store.close())
  await store.forget?.([doc])
  expect(await store.head(doc)).toBeUndefined()
  expect(await tenantLogOf(store)).toEqual(['other@i1 1:change'])
  expect(await structureOf(store)?.headless()).toEqual([])
}

test.each<[string, (database: Database) => Promise<void>]>([
  ['a corrupt head', (database) => database.put(headKey(doc, false), new Uint8Array(1))],
  ['a missing head', (database) => database.del(headKey(doc, false))],
  ['a corrupt change', (database) => database.put(logKey(doc, 3), new Uint8Array(1))],
  ['a missing change', (database) => database.del(logKey(doc, 3))],
])('LevelDB forgets a document with %s', async (name, damage) => {
  const path = join(directory, name)
  await expectForgotten(
    () => levelStore({ path, limits: { scanItemsMax: 2 } }),
    async () => {
      const database = await openDatabase({ path: join(path, 'joinery-leveldb-1'), limits: defaultLevelLimits })
      await damage(database)
      await database.close()
    },
  )
})

test('SQLite forgets a document with a corrupt head', async () => {
  const path = join(directory, 'store.sqlite')
  await expectForgotten(
    () => sqliteStore({ path }),
    async () => {
      const database = nodeDriver.open(path)
      database.exec('UPDATE documents SET version = 1 WHERE document = 1')
      database.close()
    },
  )
})
