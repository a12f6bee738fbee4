import type { Store, StoredDocument } from '@joinery/sync'
import { assert, assertEqual, assertRefused, outcomeOf } from './assert.ts'
import { append, begin, doc, docAt, end, logOf, needing, receiptOf, type StoreCase, snapshotOf, test } from './case.ts'

const emptyLife: StoredDocument = {
  head: {
    key: docAt('late'),
    version: 1,
    incarnation: 'i1',
    deleted: false,
    attributes: '',
    snapshotVersion: 1,
    compactedVersion: 1,
  },
  snapshot: snapshotOf(1),
  log: [],
}

/** A sample call for each store method. */
const calls: readonly (readonly [string, (store: Store) => Promise<unknown>])[] = [
  ['commit', (store) => store.commit(begin(docAt('late')))],
  ['head', (store) => store.head(doc)],
  ['log', (store) => store.log(doc, { after: 0, limit: 1 })],
  ['tenantLog', (store) => store.tenantLog('tenant', { after: 0, limit: 1 })],
  ['snapshot', (store) => store.snapshot(doc)],
  ['compact', (store) => store.compact(doc, snapshotOf(1), 1)],
  ['documents', (store) => store.documents('tenant', { limit: 1 })],
  ['tombstone', (store) => store.tombstone(doc)],
  ['tenants', (store) => store.tenants({ limit: 1 })],
  ['receipts', (store) => store.receipts('tenant', { limit: 1 })],
  ['importReceipts', (store) => store.importReceipts([])],
  ['importDocument', (store) => store.importDocument(emptyLife, { arrival: 'now' })],
  ['receipt', (store) => store.receipt('tenant', 'scope', 'key')],
  ['purgeReceipts', (store) => store.purgeReceipts(0)],
  ['value', (store) => store.value('name')],
  ['values', (store) => store.values('')],
  ['setValue', (store) => store.setValue('name', 'value')],
]

/** Reads all data for the tenants and names that these test cases use. */
async function everything(store: Store): Promise<unknown> {
  const { items } = await store.documents('tenant', { limit: 1000, deleted: true })
  return {
    items,
    logs: await Promise.all(items.map(({ key }) => store.log(key, { after: 0, limit: 1000 }))),
    snapshots: await Promise.all(items.map(({ key }) => store.snapshot(key))),
    tenantLog: await store.tenantLog('tenant', { after: 0, limit: 1000 }),
    receipt: await store.receipt('tenant', 'scope', 'key'),
    values: await store.values(''),
  }
}

async function fill(store: Store): Promise<void> {
  await store.commit(begin(doc, { changes: ['a', 'b', 'c'], receipt: receiptOf('key', { expiresAtMs: 5 }) }))
  await store.compact(doc, snapshotOf(2), 1)
  await store.commit(begin(docAt('deleted')))
  await store.commit(end(docAt('deleted'), 1))
  await store.commit(begin(docAt('second incarnation')))
  await store.commit(end(docAt('second incarnation'), 1))
  await store.commit(begin(docAt('second incarnation'), { on: 2, incarnation: 'i2' }))
  await store.setValue('name', 'value')
}

export const closeCases: readonly StoreCase[] = [
  test('after close every call is refused, and closing again is fine', async ({ store }) => {
    await store.commit(begin(doc))
    await store.close()
    for (const [name, call] of calls) await assertRefused(call(store), 'STORE_CLOSED', name)
    await store.close()
    await Promise.all([store.close(), store.close()])
  }),
  ...needing('persistence', [
    test('close waits for what was begun', async ({ store, reopen }) => {
      await store.commit(begin(doc, { receipt: receiptOf('key', { expiresAtMs: 1 }) }))
      const begun = [
        ...Array.from({ length: 50 }, (_, i) => store.commit(begin(docAt(`doc ${i}`)))),
        store.compact(doc, snapshotOf(1), 1),
        store.setValue('name', 'value'),
        store.purgeReceipts(1),
      ]
      const closing = store.close()
      await assertRefused(store.commit(append(doc, 1)), 'STORE_CLOSED', 'a commit after close')
      const outcomes = await Promise.all(begun.map(outcomeOf))
      await closing
      assert(
        outcomes.every((outcome) => outcome === 'stored'),
        'all pending writes must be stored',
      )
      const again = await reopen()
      assertEqual((await again.documents('tenant', { limit: 100 })).items.length, 51, 'number of documents')
      assertEqual(await again.value('name'), 'value', 'stored value')
      assertEqual(await again.receipt('tenant', 'scope', 'key'), undefined, 'purged receipt')
    }),
  ]),
]

export const reopenCases: readonly StoreCase[] = [
  test('a new store has an id of its own and continues nothing', async ({ store, openOther }) => {
    const other = await openOther()
    assert(store.identity.storeId.length > 0, 'a store must have an id')
    assert(store.identity.storeId !== other.identity.storeId, 'different stores must have different ids')
    assertEqual([store.identity.continuous, other.identity.continuous], [false, false], 'identity.continuous')
  }),
  test('stores at different places share nothing', async ({ store, openOther }) => {
    await fill(store)
    const other = await openOther()
    const nothing = { items: [], logs: [], snapshots: [], tenantLog: [], receipt: undefined, values: [] }
    assertEqual(await everything(other), nothing, 'other stores are unchanged')
  }),
  ...needing('persistence', [
    test('everything is there again after close and open, identity included', async ({ store, reopen }) => {
      await fill(store)
      const before = await everything(store)
      for (let i = 0; i < 3; i += 1) {
        const again = await reopen()
        assertEqual(await everything(again), before, 'data after reopening')
        assertEqual(again.identity, { ...store.identity, continuous: true }, 'store identity')
      }
    }),
    test('an empty store continues too', async ({ store, reopen }) => {
      const again = await reopen()
      assertEqual(again.identity, { ...store.identity, continuous: true }, 'store identity')
    }),
    test('versions and positions count on after close and open', async ({ store, reopen }) => {
      const stored = await store.commit(begin(doc, { changes: ['a', 'b'] }))
      await store.compact(doc, snapshotOf(2), 2)
      const again = await reopen()
      await assertRefused(again.commit(append(doc, 1)), 'STORE_CONFLICT', 'stale append')
      const [next] = await again.commit(append(doc, 2, { changes: ['c'] }))
      assertEqual(next!.version, 3, 'document version')
      assert(next!.position > stored[1]!.position, 'positions must rise')
      assertEqual(await logOf(again, doc), ['3:c'], 'log entries')
    }),
  ]),
  ...needing('singleOwner', [
    test('a store has one owner at a time', async ({ store, reopen, openAgain }) => {
      await store.commit(begin(doc))
      await assertRefused(openAgain(), 'STORE_LOCKED', 'opening a locked store')
      await assertRefused(openAgain(), 'STORE_LOCKED', 'opening a locked store again')
      await store.commit(append(doc, 1))
      const again = await reopen()
      assertEqual(again.identity.continuous, true, 'the attempts have not harmed the store')
      assertEqual((await again.head(doc))?.version, 2, 'document version')
    }),
  ]),
]
