import type { Store } from '@joinery/sync'
import { assertEqual, assertRefused } from './assert.ts'
import { append, begin, docAt, end, listAll, type StoreCase, test } from './case.ts'
import { awkwardNames } from './commit-cases.ts'
import { byBytes } from './listings.ts'

async function beginAll(store: Store, ids: readonly string[], tenant = 'tenant'): Promise<void> {
  await Promise.all(ids.map((id) => store.commit(begin(docAt(id, tenant)))))
}

const numbered = (count: number) => Array.from({ length: count }, (_, i) => `doc ${String(i).padStart(3, '0')}`)

export const listingCases: readonly StoreCase[] = [
  test('documents come in the order of the bytes of their ids, each with its head', async ({ store }) => {
    await beginAll(store, awkwardNames)
    await store.commit(append(docAt('plain'), 1))
    assertEqual((await listAll(store, 'tenant')).ids, byBytes(awkwardNames), 'listed ids')
    const { items } = await store.documents('tenant', { limit: 100 })
    for (const head of items) assertEqual(head, await store.head(head.key), `head of ${head.key.id}`)
  }),
  test('a prefix is compared byte by byte, whatever characters it has', async ({ store }) => {
    const ids = [...awkwardNames, '\u{1f600}\u{1f601}', '\u{1f601}', 'a', 'A%', 'a%%', 'a_b', 'caf', 'nul\0', '%', '_']
    await beginAll(store, ids)
    const prefixes = ['', ...ids, 'zzz', '\u{1f602}', 'a%%%', 'caf\u00e9s']
    for (const prefix of prefixes) {
      const expected = byBytes(ids.filter((id) => id.startsWith(prefix)))
      for (const limit of [1, 1000]) {
        const { ids: found } = await listAll(store, 'tenant', { prefix, limit })
        assertEqual(found, expected, `prefix ${JSON.stringify(prefix)}, pages of ${limit}`)
      }
    }
  }),
  test('usage counts living documents, their snapshots and their logs', async ({ store }) => {
    if (store.usage === undefined) return
    assertEqual(await store.usage('tenant'), { documents: 0, bytes: 0 }, 'a tenant without documents')
    await beginAll(store, numbered(50))
    await beginAll(store, ['other'], 'another')
    await store.commit(append(docAt('doc 001'), 1))
    await store.commit(end(docAt('doc 002'), 1))
    const snapshot = { version: 1, incarnation: 'doc 003', bytes: new Uint8Array(1000), attributes: '' }
    const { incarnation } = (await store.head(docAt('doc 003')))!
    await store.compact(docAt('doc 003'), { ...snapshot, incarnation }, 1)
    let bytes = 1000
    for (const id of numbered(50)) {
      for (const { change } of await store.log(docAt(id), { after: 0, limit: 10 })) bytes += change.length
    }
    assertEqual(await store.usage('tenant'), { documents: 49, bytes }, 'storage usage')
  }),
  test('pages are full, and the last one has no cursor', async ({ store }) => {
    const ids = numbered(20)
    await beginAll(store, ids)
    for (const [limit, pages] of [
      [1, 20],
      [7, 3],
      [19, 2],
      [20, 1],
      [21, 1],
      [1_000_000, 1],
    ] as const) {
      assertEqual(await listAll(store, 'tenant', { limit }), { ids, pages }, `pages of ${limit}`)
      assertEqual(await listAll(store, 'tenant', { limit, prefix: 'doc' }), { ids, pages }, `prefix, pages of ${limit}`)
    }
    assertEqual(await store.documents('nobody', { limit: 1 }), { items: [] }, 'a tenant without documents')
  }),
  test('deleted documents are listed only when asked for, and do not shorten pages', async ({ store }) => {
    const ids = numbered(30)
    await beginAll(store, ids)
    const kept = ids.filter((_, i) => i % 3 === 0)
    for (const id of ids) if (!kept.includes(id)) await store.commit(end(docAt(id), 1))
    assertEqual(await listAll(store, 'tenant', { limit: 4 }), { ids: kept, pages: 3 }, 'documents that are not deleted')
    assertEqual(await listAll(store, 'tenant', { limit: 4, deleted: false }), { ids: kept, pages: 3 }, 'deleted: false')
    assertEqual(await listAll(store, 'tenant', { limit: 10, deleted: true }), { ids, pages: 3 }, 'deleted: true')
    await store.commit(begin(docAt(ids[1]!), { on: 2, incarnation: 'i2' }))
    const { ids: withRevived } = await listAll(store, 'tenant')
    assertEqual(withRevived, [ids[0], ids[1], ...kept.slice(1)], 'listing after recreation')
  }),
  test('a listing goes on where it was, also when documents come and go between its pages', async ({ store }) => {
    await beginAll(store, ['b', 'd', 'f', 'h'])
    const first = await store.documents('tenant', { limit: 2 })
    await beginAll(store, ['a', 'e'])
    await store.commit(end(docAt('d'), 1))
    await store.commit(end(docAt('f'), 1))
    const second = await store.documents('tenant', { limit: 2, cursor: first.cursor! })
    assertEqual(
      second.items.map(({ key }) => key.id),
      ['e', 'h'],
      'second page',
    )
    assertEqual(second.cursor, undefined, 'no third page')
  }),
  test('listings of tenants are apart', async ({ store }) => {
    await beginAll(store, ['a', 'b'], 'one')
    await beginAll(store, ['b', 'c'], 'two')
    assertEqual((await listAll(store, 'one')).ids, ['a', 'b'], 'documents of the first tenant')
    assertEqual((await listAll(store, 'two')).ids, ['b', 'c'], 'documents of the second tenant')
    assertEqual((await listAll(store, '')).ids, [], 'documents of an unknown tenant')
  }),
  test('listings that break the contract are refused', async ({ store }) => {
    await beginAll(store, ['a'])
    for (const limit of [0, -1, 0.5, Number.NaN]) {
      await assertRefused(store.documents('tenant', { limit }), 'STORE_ARGUMENT', `limit ${limit}`)
    }
    const forged = store.documents('tenant', { limit: 1, cursor: '\u{1f9ff} not a cursor' })
    await assertRefused(forged, 'STORE_ARGUMENT', 'an invalid cursor')
  }),
]
