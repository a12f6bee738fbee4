import type { Receipt, Store } from '@joinery/sync'
import { assertEqual, assertRefused } from './assert.ts'
import { append, begin, docAt, end, receiptOf, type StoreCase, test } from './case.ts'
import { awkwardNames } from './commit-cases.ts'
import { allOf, byBytes, hex } from './listings.ts'

async function tenantsOf(store: Store, limit = 1000): Promise<string[]> {
  return allOf((options) => store.tenants(options), limit)
}

export const enumerationCases: readonly StoreCase[] = [
  test('tenants are those that have documents, living or deleted, or receipts', async ({ store }) => {
    assertEqual(await store.tenants({ limit: 10 }), { items: [] }, 'tenants of an empty store')
    await store.setValue('name', 'value')
    await store.commit(begin(docAt('doc', 'living')))
    await store.commit(begin(docAt('doc', 'deleted')))
    await store.commit(end(docAt('doc', 'deleted'), 1))
    const receipt = receiptOf('key', { tenant: 'answered' })
    await store.commit(append(docAt('doc', 'living'), 1, { receipt }))
    await store.importReceipts([receiptOf('key', { tenant: 'receipts alone' })])
    assertEqual(await tenantsOf(store), ['answered', 'deleted', 'living', 'receipts alone'], 'listed tenants')
  }),
  test('tenants come in the order of the bytes of their names, in pages of any size', async ({ store }) => {
    const more = ['nul\0', 'nul\0\0', 'nul\0\u0001', 'a\u{10ffff}', 'b']
    const names = [...awkwardNames, ...more]
    for (const [i, name] of names.entries()) {
      if (i % 3 === 0) await store.importReceipts([receiptOf('key', { tenant: name })])
      else await store.commit(begin(docAt('doc', name)))
      if (i % 3 === 1) await store.commit(end(docAt('doc', name), 1))
    }
    for (const limit of [1, 7, names.length - 1, names.length, 1000]) {
      assertEqual(await tenantsOf(store, limit), byBytes(names), `pages of ${limit}`)
    }
  }),
  test('receipts are written as they are, and one under the same names is replaced', async ({ store }) => {
    const receipts = [receiptOf('one', { expiresAtMs: 7 }), receiptOf('two'), receiptOf('one', { tenant: 'other' })]
    await store.commit(begin(docAt('doc'), { receipt: receiptOf('two', { answer: 'old', expiresAtMs: 1 }) }))
    await store.importReceipts(receipts)
    await store.importReceipts([])
    for (const receipt of receipts) {
      assertEqual(await store.receipt(receipt.tenant, 'scope', receipt.key), receipt, 'imported receipt')
    }
    assertEqual(await store.purgeReceipts(7), 1, 'number of purged receipts')
    assertEqual(await store.receipt('tenant', 'scope', 'two'), receipts[1], 'expiry of a replaced receipt')
    const broken = [receiptOf('three'), receiptOf('four', { expiresAtMs: 0.5 })]
    await assertRefused(store.importReceipts(broken), 'STORE_ARGUMENT', 'a fractional expiry')
    assertEqual(await store.receipt('tenant', 'scope', 'three'), undefined, 'a failed import stores nothing')
  }),
  test('receipts are listed by tenant, in the order of the bytes of scope and key, in pages of any size', async ({
    store,
  }) => {
    const names = [...awkwardNames, '', 'nul\0', 'nul\0\0']
    const pairs = names.flatMap((name) => [
      { scope: name, key: 'key' },
      { scope: 'scope', key: name },
    ])
    const receipts = pairs.map(({ scope, key }, i) => {
      return receiptOf(key, { scope, ...(i % 2 === 0 && { expiresAtMs: i }) })
    })
    await store.importReceipts([
      ...receipts,
      receiptOf('key', { tenant: 'tenant\0' }),
      receiptOf('key', { tenant: 't' }),
    ])
    const place = ({ scope, key }: Receipt) => `${hex(scope)}/${hex(key)}`
    const expected = [...receipts].sort((a, b) => (place(a) < place(b) ? -1 : 1))
    for (const limit of [1, 10, receipts.length, 1000]) {
      const found = await allOf((options) => store.receipts('tenant', options), limit)
      assertEqual(found, expected, `pages of ${limit}`)
    }
    assertEqual(await store.receipts('nobody', { limit: 1 }), { items: [] }, 'a tenant without receipts')
    await store.purgeReceipts(1000)
    const left = await allOf((options) => store.receipts('tenant', options), 1000)
    assertEqual(
      left,
      expected.filter(({ expiresAtMs }) => expiresAtMs === undefined),
      'receipts after a purge',
    )
  }),
  test('listings of tenants and receipts that break the contract are refused', async ({ store }) => {
    for (const limit of [0, -1, 0.5, Number.NaN]) {
      await assertRefused(store.tenants({ limit }), 'STORE_ARGUMENT', `tenants, limit ${limit}`)
      await assertRefused(store.receipts('tenant', { limit }), 'STORE_ARGUMENT', `receipts, limit ${limit}`)
    }
    for (const cursor of ['', 'forged', 'receipt:', 'receipt:[1,2]', 'receipt:["a"]', 'receipt:{}']) {
      await assertRefused(store.receipts('tenant', { limit: 1, cursor }), 'STORE_ARGUMENT', `cursor ${cursor}`)
    }
    await assertRefused(store.tenants({ limit: 1, cursor: 'forged' }), 'STORE_ARGUMENT', 'a tenant cursor')
  }),
]
