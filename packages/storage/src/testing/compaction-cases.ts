import type { Store, StoredSnapshot } from '@joinery/sync'
import { assertEqual, assertRefused } from './assert.ts'
import { append, begin, bytesOf, doc, docAt, end, logOf, manyBytes, type StoreCase, snapshotOf, test } from './case.ts'

async function beginTen(store: Store): Promise<void> {
  await store.commit(begin(doc, { changes: ['1', '2', '3', '4', '5', '6', '7', '8', '9', '10'] }))
}

async function assertCovers(store: Store, snapshotVersion: number, compactedVersion: number): Promise<void> {
  const head = await store.head(doc)
  const actual = [head?.snapshotVersion, head?.compactedVersion]
  assertEqual(actual, [snapshotVersion, compactedVersion], 'snapshot version and compacted version')
}

export const compactionCases: readonly StoreCase[] = [
  test('a document without compaction has no snapshot', async ({ store }) => {
    assertEqual(await store.snapshot(doc), undefined, 'snapshot of a missing document')
    await beginTen(store)
    assertEqual(await store.snapshot(doc), undefined, 'snapshot before compaction')
  }),
  test('compaction stores the snapshot and cuts the log in one step', async ({ store }) => {
    await beginTen(store)
    await store.compact(doc, snapshotOf(8), 6)
    assertEqual(await store.snapshot(doc), snapshotOf(8), 'stored snapshot')
    assertEqual(await logOf(store, doc), ['7:7', '8:8', '9:9', '10:10'], 'log entries')
    assertEqual(await logOf(store, doc, 8), ['9:9', '10:10'], 'log after the snapshot')
    await assertCovers(store, 8, 6)
    assertEqual((await store.head(doc))?.version, 10, 'the version is unchanged')
  }),
  test('all of the log may be cut, or none of it', async ({ store }) => {
    await beginTen(store)
    await store.compact(doc, snapshotOf(10), 0)
    assertEqual((await logOf(store, doc)).length, 10, 'log with no entries trimmed')
    await assertCovers(store, 10, 0)
    await store.compact(doc, snapshotOf(10), 10)
    assertEqual(await logOf(store, doc), [], 'log with all entries trimmed')
    await assertCovers(store, 10, 10)
    await store.commit(append(doc, 10, { changes: ['11'] }))
    assertEqual(await logOf(store, doc), ['11:11'], 'log after a later append')
  }),
  test('a snapshot replaces one that is not newer; what was cut stays cut', async ({ store }) => {
    await beginTen(store)
    await store.compact(doc, snapshotOf(5), 5)
    const same: StoredSnapshot = { ...snapshotOf(5), bytes: bytesOf('same version, other bytes'), attributes: '' }
    await store.compact(doc, same, 1)
    assertEqual(await store.snapshot(doc), same, 'snapshot of the same version')
    await assertCovers(store, 5, 5)
    await store.compact(doc, snapshotOf(7), 0)
    assertEqual(await store.snapshot(doc), snapshotOf(7), 'newer snapshot')
    await assertCovers(store, 7, 5)
    assertEqual((await logOf(store, doc))[0], '6:6', 'log entries')
  }),
  test('a compaction that does not fit the document is refused and changes nothing', async ({ store }) => {
    await assertRefused(store.compact(doc, snapshotOf(1), 0), 'STORE_CONFLICT', 'snapshot of a missing document')
    await beginTen(store)
    await store.compact(doc, snapshotOf(6), 4)
    const log = await logOf(store, doc)
    const refused: readonly (readonly [StoredSnapshot, number, string])[] = [
      [snapshotOf(5), 5, 'an older snapshot'],
      [snapshotOf(11), 5, 'a version the document has not reached'],
      [snapshotOf(8, 'i2'), 8, 'another incarnation'],
    ]
    for (const [snapshot, keepAfter, what] of refused) {
      await assertRefused(store.compact(doc, snapshot, keepAfter), 'STORE_CONFLICT', what)
    }
    assertEqual(await store.snapshot(doc), snapshotOf(6), 'stored snapshot')
    assertEqual(await logOf(store, doc), log, 'log entries')
    await assertCovers(store, 6, 4)
  }),
  test('a deleted document is not compacted, nor an incarnation with a snapshot from before it', async ({ store }) => {
    await beginTen(store)
    await store.commit(end(doc, 10))
    await assertRefused(store.compact(doc, snapshotOf(10), 0), 'STORE_CONFLICT', 'compaction after deletion')
    await assertRefused(store.compact(doc, snapshotOf(11), 0), 'STORE_CONFLICT', 'snapshot at the tombstone')
    assertEqual(await store.snapshot(doc), undefined, 'no snapshot is stored')
    await store.commit(begin(doc, { on: 11, incarnation: 'i2', changes: ['12', '13'] }))
    await assertRefused(store.compact(doc, snapshotOf(10, 'i2'), 0), 'STORE_CONFLICT', 'snapshot before creation')
    await store.compact(doc, snapshotOf(12, 'i2'), 12)
    assertEqual(await logOf(store, doc), ['13:13'], 'log of the second incarnation')
  }),
  test('a compaction that breaks the contract is refused and changes nothing', async ({ store }) => {
    await beginTen(store)
    const refused: readonly (readonly [number, number])[] = [
      [5, 6],
      [0, 0],
      [-1, -1],
      [5, -1],
      [5, 1.5],
      [4.5, 4],
      [Number.NaN, 0],
      [5, Number.NaN],
    ]
    for (const [version, keepAfter] of refused) {
      const what = `snapshot ${version}, keep after ${keepAfter}`
      await assertRefused(store.compact(doc, snapshotOf(version), keepAfter), 'STORE_ARGUMENT', what)
    }
    assertEqual(await store.snapshot(doc), undefined, 'no snapshot is stored')
    assertEqual((await logOf(store, doc)).length, 10, 'log entries')
  }),
  test('a snapshot has any bytes: none, many, part of a larger buffer', async ({ store }) => {
    await beginTen(store)
    const large = manyBytes(3 * 1024 * 1024)
    for (const [i, bytes] of [new Uint8Array(0), large, large.subarray(11, 1000)].entries()) {
      const snapshot: StoredSnapshot = {
        version: i + 1,
        incarnation: 'i1',
        bytes,
        attributes: i === 0 ? '' : 'a\0b',
      }
      await store.compact(doc, snapshot, 0)
      assertEqual(await store.snapshot(doc), snapshot, `snapshot ${i}`)
    }
  }),
  test('compaction of one document leaves the others alone', async ({ store }) => {
    await beginTen(store)
    const others = [docAt('doc2'), docAt('doc', 'tenant2')]
    for (const key of others) await store.commit(begin(key, { changes: ['x', 'y'] }))
    await store.compact(doc, snapshotOf(10), 10)
    for (const key of others) {
      assertEqual(await logOf(store, key), ['1:x', '2:y'], 'log entries')
      assertEqual(await store.snapshot(key), undefined, 'stored snapshot')
    }
  }),
]
