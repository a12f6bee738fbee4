import type { Store } from '@joinery/sync'
import { assert, assertEqual, assertRefused } from './assert.ts'
import {
  append,
  begin,
  doc,
  docAt,
  end,
  listAll,
  logOf,
  needing,
  type StoreCase,
  snapshotOf,
  tenantLogOf,
  test,
} from './case.ts'

const [deleted, recreated] = [docAt('deleted'), docAt('recreated')]
const forgotten = [doc, deleted, recreated]
const kept = [docAt('doc2'), docAt('doc', 'tenant2')]

/** Returns the last log position used. */
async function fill(store: Store): Promise<number> {
  for (const key of [...kept, ...forgotten]) {
    await store.commit(begin(key, { changes: ['a', 'b'] }))
    await store.compact(key, snapshotOf(2), 1)
  }
  for (const key of [deleted, recreated]) await store.commit(end(key, 2))
  const [last] = await store.commit(begin(recreated, { on: 3, incarnation: 'i2' }))
  return last!.position
}

async function assertForgotten(store: Store, lastPosition: number): Promise<void> {
  assertEqual((await listAll(store, 'tenant', { deleted: true })).ids, ['doc2'], 'listed documents')
  assertEqual(await tenantLogOf(store), ['doc2@i1 2:b'], 'tenant log')
  for (const key of kept) assertEqual(await store.snapshot(key), snapshotOf(2), 'snapshot of another document')
  for (const key of forgotten) {
    assertEqual(await store.head(key), undefined, 'document head')
    const [first] = await store.commit(begin(key, { changes: ['new'] }))
    assert(first!.position > lastPosition, 'positions must not be reused')
    assertEqual(await logOf(store, key), ['1:new'], 'log entries')
    assertEqual(await store.snapshot(key), undefined, 'no snapshot is stored')
    assertEqual(await store.tombstone(key), undefined, 'no tombstone is stored')
  }
}

export const forgetCases: readonly StoreCase[] = [
  test('forgotten documents leave nothing behind, and unknown or repeated keys are ignored', async ({ store }) => {
    if (!store.forget) return
    const position = await fill(store)
    await store.forget([])
    await store.forget([docAt('unknown'), ...forgotten, doc, docAt('doc', 'unknown')])
    await assertForgotten(store, position)
  }),
  test('a pending commit is forgotten with its document', async ({ store }) => {
    if (!store.forget) return
    const position = await fill(store)
    await Promise.all([store.commit(append(doc, 2)), store.forget(forgotten)])
    await assertForgotten(store, position)
  }),
  ...needing('persistence', [
    test('closing waits for forget, and the documents stay forgotten', async ({ store, reopen }) => {
      if (!store.forget) return
      const position = await fill(store)
      const [, again] = await Promise.all([store.forget(forgotten), reopen()])
      await assertRefused(store.forget(kept), 'STORE_CLOSED', 'forget after close')
      assertEqual(again.identity, { ...store.identity, continuous: true }, 'store identity')
      await assertForgotten(again, position)
    }),
  ]),
]
