import { assertEqual, assertRefused } from './assert.ts'
import { append, begin, doc, docAt, end, receiptOf, type StoreCase, test } from './case.ts'
import { awkwardNames } from './commit-cases.ts'
import { byBytes } from './listings.ts'

export const receiptCases: readonly StoreCase[] = [
  test('a receipt is stored with its commit and found by tenant, scope and key', async ({ store }) => {
    const receipt = receiptOf('key', { expiresAtMs: 1000 })
    assertEqual(await store.receipt('tenant', 'scope', 'key'), undefined, 'receipt before the commit')
    await store.commit(begin(doc, { receipt }))
    assertEqual(await store.receipt('tenant', 'scope', 'key'), receipt, 'receipt after the commit')
    assertEqual(await store.receipt('tenant2', 'scope', 'key'), undefined, 'receipt of another tenant')
    assertEqual(await store.receipt('tenant', 'scope2', 'key'), undefined, 'receipt of another scope')
    assertEqual(await store.receipt('tenant', 'scope', 'key2'), undefined, 'receipt of another key')
  }),
  test('names and answers of receipts are any text, kept apart', async ({ store }) => {
    const receipts = awkwardNames.flatMap((name) => [
      receiptOf(name, { answer: name, requestHash: name }),
      receiptOf('key', { scope: name, answer: `scope ${name}` }),
      receiptOf('key', { tenant: name, answer: `tenant ${name}` }),
    ])
    for (const [i, receipt] of receipts.entries()) await store.commit(begin(docAt(`doc ${i}`), { receipt }))
    for (const receipt of receipts) {
      const { tenant, scope, key } = receipt
      assertEqual(await store.receipt(tenant, scope, key), receipt, JSON.stringify([tenant, scope, key]))
    }
  }),
  test('a receipt under the same names is replaced as a whole', async ({ store }) => {
    await store.commit(begin(doc, { receipt: receiptOf('key', { expiresAtMs: 1000 }) }))
    const second = receiptOf('key', { answer: 'second answer', requestHash: 'second hash' })
    await store.commit(append(doc, 1, { receipt: second }))
    assertEqual(await store.receipt('tenant', 'scope', 'key'), second, 'receipt whose expiry was removed')
    await store.commit(end(doc, 2, { receipt: receiptOf('key', { answer: '', expiresAtMs: -5 }) }))
    const third = receiptOf('key', { answer: '', expiresAtMs: -5 })
    assertEqual(await store.receipt('tenant', 'scope', 'key'), third, 'receipt of a deletion')
  }),
  test('a purge forgets receipts that expire at its moment or before, and counts them', async ({ store }) => {
    const moments = [-1, 0, 999, 1000, 1001, 2 ** 50]
    for (const expiresAtMs of moments) {
      const receipt = receiptOf(`at ${expiresAtMs}`, { expiresAtMs })
      await store.commit(begin(docAt(`at ${expiresAtMs}`), { receipt }))
    }
    await store.commit(begin(doc, { receipt: receiptOf('for ever') }))
    assertEqual(await store.purgeReceipts(-2), 0, 'nothing has expired')
    assertEqual(await store.purgeReceipts(1000), 4, 'number of purged receipts')
    assertEqual(await store.purgeReceipts(1000), 0, 'repeated purge')
    for (const at of moments) {
      const receipt = await store.receipt('tenant', 'scope', `at ${at}`)
      assertEqual(receipt !== undefined, at > 1000, `expiring at ${at}`)
    }
    assertEqual(await store.purgeReceipts(Infinity), 2, 'purge of all expiring receipts')
    assertEqual(await store.receipt('tenant', 'scope', 'for ever'), receiptOf('for ever'), 'permanent receipt')
    await assertRefused(store.purgeReceipts(Number.NaN), 'STORE_ARGUMENT', 'a time of NaN')
  }),
  test('a purge of very many counts them all', async ({ store }) => {
    const keys = Array.from({ length: 2600 }, (_, i) => `key ${i}`)
    await Promise.all(
      keys.map((key) => store.commit(begin(docAt(key), { receipt: receiptOf(key, { expiresAtMs: 1 }) }))),
    )
    assertEqual(await store.purgeReceipts(1), 2600, 'number of purged receipts')
    assertEqual(await store.receipt('tenant', 'scope', 'key 2599'), undefined, 'purged receipt')
    assertEqual((await store.head(docAt('key 2599')))?.version, 1, 'documents are not purged')
  }),
]

export const valueCases: readonly StoreCase[] = [
  test('a value is set, replaced and removed', async ({ store }) => {
    assertEqual(await store.value('name'), undefined, 'unset value')
    await store.setValue('name', 'one')
    await store.setValue('name', 'two')
    assertEqual(await store.value('name'), 'two', 'replaced value')
    await store.setValue('name', '')
    assertEqual(await store.value('name'), '', 'empty value')
    await store.setValue('name', undefined)
    assertEqual(await store.value('name'), undefined, 'removed value')
    await store.setValue('name', undefined)
    assertEqual(await store.values(''), [], 'values after a repeated removal')
  }),
  test('values are listed by prefix, ascending by the bytes of their names', async ({ store }) => {
    for (const name of awkwardNames) await store.setValue(name, `value of ${name}`)
    const sorted = byBytes(awkwardNames)
    for (const prefix of ['', ...awkwardNames, 'zzz']) {
      const expected = sorted.filter((name) => name.startsWith(prefix))
      const values = expected.map((name) => ({ name, value: `value of ${name}` }))
      assertEqual(await store.values(prefix), values, `prefix ${JSON.stringify(prefix)}`)
    }
  }),
  test('values are apart from documents and receipts', async ({ store }) => {
    await store.setValue('doc', 'value')
    assertEqual(await store.head(doc), undefined, 'a value creates no document')
    await store.commit(begin(doc, { receipt: receiptOf('doc') }))
    assertEqual(await store.values(''), [{ name: 'doc', value: 'value' }], 'listed values')
  }),
]
