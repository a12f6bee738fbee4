import { assert, assertEqual, assertRefused } from './assert.ts'
import { append, begin, doc, docAt, end, logOf, type StoreCase, snapshotOf, tenantLogOf, test } from './case.ts'

export const incarnationCases: readonly StoreCase[] = [
  test('the end takes a version, drops log and snapshot, and keeps the tombstone', async ({ store }) => {
    await store.commit(begin(doc, { changes: ['a', 'b'], attributes: 'kind' }))
    await store.compact(doc, snapshotOf(2), 1)
    const [ended] = await store.commit(end(doc, 2, { changes: ['tombstone'] }))
    assertEqual(ended!.version, 3, 'version of the tombstone')
    const head = { key: doc, version: 3, incarnation: 'i1', deleted: true, attributes: 'kind' }
    assertEqual(await store.head(doc), { ...head, snapshotVersion: 0, compactedVersion: 3 }, 'document head')
    assertEqual(await store.snapshot(doc), undefined, 'no snapshot is stored')
    assertEqual(await logOf(store, doc), [], 'the tombstone is not in the log')
    assertEqual(await tenantLogOf(store), ['doc@i1 3:tombstone'], 'the tenant log has only the tombstone')
    const [entry] = await store.tenantLog('tenant', { after: 0, limit: 10 })
    assertEqual(entry, ended, 'the tombstone as it was returned')
  }),
  test('versions count on in the next incarnation, which starts with nothing of the last', async ({ store }) => {
    await store.commit(begin(doc, { changes: ['a', 'b'], attributes: 'old' }))
    await store.compact(doc, snapshotOf(2), 2)
    await store.commit(end(doc, 2))
    const stored = await store.commit(begin(doc, { on: 3, incarnation: 'i2', changes: ['c', 'd'], attributes: 'new' }))
    assertEqual(stored[0]!.version, 4, 'first version of the next incarnation')
    const head = { key: doc, version: 5, incarnation: 'i2', deleted: false, attributes: 'new' }
    assertEqual(await store.head(doc), { ...head, snapshotVersion: 0, compactedVersion: 3 }, 'document head')
    assertEqual(await store.snapshot(doc), undefined, 'no snapshot is stored')
    assertEqual(await logOf(store, doc), ['4:c', '5:d'], 'log entries')
    assertEqual(await logOf(store, doc, 4), ['5:d'], 'log after its first version')
    await assertRefused(store.compact(doc, snapshotOf(2), 0), 'STORE_CONFLICT', 'a snapshot of the last incarnation')
  }),
  test('a tombstone stays beside the next incarnation, through its compaction, until the next tombstone', async ({
    store,
  }) => {
    await store.commit(begin(doc, { changes: ['a'] }))
    await store.commit(end(doc, 1, { changes: ['first end'] }))
    await store.commit(begin(doc, { on: 2, incarnation: 'i2', changes: ['b', 'c'] }))
    const both = ['doc@i1 2:first end', 'doc@i2 3:b', 'doc@i2 4:c']
    assertEqual(await tenantLogOf(store), both, 'tombstone and incarnation')
    await store.compact(doc, snapshotOf(4, 'i2'), 4)
    assertEqual(await tenantLogOf(store), ['doc@i1 2:first end'], 'log after compaction')
    await store.commit(end(doc, 4, { incarnation: 'i2', changes: ['second end'] }))
    assertEqual(await tenantLogOf(store), ['doc@i2 5:second end'], 'log after the second deletion')
  }),
  test('versions have no gaps and never come again over many incarnations', async ({ store }) => {
    let version = 0
    let position = 0
    for (let incarnation = 0; incarnation < 20; incarnation += 1) {
      const options = { incarnation: `i${incarnation}` }
      const steps = [
        begin(doc, { ...options, on: version, changes: ['a', 'b'] }),
        append(doc, version + 2, options),
        end(doc, version + 3, options),
      ]
      for (const step of steps) {
        for (const entry of await store.commit(step)) {
          assertEqual(entry.version, version + 1, 'document version')
          assert(entry.position > position, 'positions must rise')
          version = entry.version
          position = entry.position
        }
      }
    }
    assertEqual((await store.head(doc))?.version, 80, 'last version')
  }),
  test('the end of one document leaves the others alone', async ({ store }) => {
    const keys = [docAt('doc'), docAt('doc2'), docAt('doc', 'tenant2')]
    for (const key of keys) await store.commit(begin(key, { changes: [`of ${key.tenant}/${key.id}`] }))
    for (const key of keys) await store.compact(key, snapshotOf(1), 0)
    await store.commit(end(doc, 1))
    for (const key of keys.slice(1)) {
      assertEqual(await logOf(store, key), [`1:of ${key.tenant}/${key.id}`], 'log entries')
      assertEqual(await store.snapshot(key), snapshotOf(1), 'stored snapshot')
      assertEqual((await store.head(key))?.deleted, false, 'other documents are not deleted')
    }
  }),
]
