import type { Commit, Store } from '@joinery/sync'
import { assert, assertEqual, assertRefused } from './assert.ts'
import {
  append,
  begin,
  brief,
  bytesOf,
  doc,
  docAt,
  end,
  logOf,
  manyBytes,
  receiptOf,
  type StoreCase,
  tenantLogOf,
  test,
} from './case.ts'

/** Names that expose string-handling bugs: locale collation, LIKE wildcards, NUL, normalization and trimming. */
export const awkwardNames: readonly string[] = [
  'plain',
  'a%',
  'a_',
  'ab',
  'a\\b',
  "quo'te",
  'quo"te',
  ' lead and trail ',
  'UPPER',
  'upper',
  'nul\0inside',
  'nul',
  'caf\u00e9',
  'cafe\u0301',
  '\ufeffmark',
  '\uff5e',
  '\u{1f600}',
  '\u{10ffff}',
  '\uffff',
  '/slash/..',
  'x'.repeat(1024),
]

/** Captures a document's observable state, to verify that a rejected commit changed nothing. */
async function observe(store: Store): Promise<unknown> {
  return {
    head: await store.head(doc),
    log: await store.log(doc, { after: 0, limit: 100 }),
    tenantLog: await store.tenantLog(doc.tenant, { after: 0, limit: 100 }),
    snapshot: await store.snapshot(doc),
    receipt: await store.receipt('tenant', 'scope', 'key'),
    documents: await store.documents(doc.tenant, { limit: 100, deleted: true }),
  }
}

async function assertConflict(store: Store, commit: Commit, what: string): Promise<void> {
  const before = await observe(store)
  await assertRefused(store.commit({ ...commit, receipt: receiptOf('key') }), 'STORE_CONFLICT', what)
  assertEqual(await observe(store), before, `${what}: nothing has changed`)
}

export const commitCases: readonly StoreCase[] = [
  test('a document begins at version 1 and the answer is what was stored', async ({ store }) => {
    const stored = await store.commit(begin(doc, { changes: ['a', 'b'] }))
    assertEqual(brief(stored), ['1:a', '2:b'], 'the entries in the order given')
    const [first] = stored
    assertEqual(first!.key, doc, 'document key')
    assertEqual(first!.incarnation, 'i1', 'incarnation id')
    assertEqual(first!.attributes, 'of a', 'stored attributes')
    assertEqual(await store.log(doc, { after: 0, limit: 10 }), stored, 'the log has the same entries')
  }),
  test('the head tells version, incarnation and attributes of the document', async ({ store }) => {
    assertEqual(await store.head(doc), undefined, 'a document never seen has no head')
    await store.commit(begin(doc, { attributes: 'kind: text' }))
    await store.commit(append(doc, 1, { changes: ['b', 'c'] }))
    const expected = { version: 3, incarnation: 'i1', deleted: false, attributes: 'kind: text' }
    assertEqual(await store.head(doc), { key: doc, ...expected, snapshotVersion: 0, compactedVersion: 0 }, 'head')
  }),
  test('an append may replace the attributes of the document, in the same step as its changes', async ({ store }) => {
    await store.commit(begin(doc, { attributes: 'old' }))
    await store.commit({ ...append(doc, 1, { changes: ['b'] }), attributes: 'new' })
    assertEqual((await store.head(doc))?.attributes, 'new', 'replaced attributes')
    await assertConflict(store, { ...append(doc, 1, { changes: ['c'] }), attributes: 'late' }, 'stale append')
    await store.commit(append(doc, 2, { changes: ['c'] }))
    assertEqual((await store.head(doc))?.attributes, 'new', 'attributes after a plain append')
    await store.commit({ ...append(doc, 3, { changes: ['d'] }), attributes: '' })
    assertEqual((await store.head(doc))?.attributes, '', 'attributes after clearing')
    assertEqual((await store.documents(doc.tenant, { limit: 1 })).items[0]?.attributes, '', 'attributes in the listing')
    await store.commit({ ...end(doc, 4), attributes: 'not read' })
    assertEqual((await store.head(doc))?.attributes, '', 'attributes after deletion')
  }),
  test('an append without changes replaces the attributes, and the version stays', async ({ store }) => {
    await store.commit(begin(doc, { attributes: 'old' }))
    assertEqual(await store.commit({ ...append(doc, 1, { changes: [] }), attributes: 'new' }), [], 'nothing in the log')
    const { version, attributes } = (await store.head(doc))!
    assertEqual({ version, attributes }, { version: 1, attributes: 'new' }, 'document head')
    await assertConflict(store, { ...append(doc, 2, { changes: [] }), attributes: 'late' }, 'wrong version')
    await assertRefused(
      store.commit(append(doc, 1, { changes: [] })),
      'STORE_ARGUMENT',
      'neither changes nor attributes',
    )
  }),
  test('attributes left out are empty', async ({ store }) => {
    const { attributes: _, ...commit } = begin(doc)
    await store.commit(commit)
    assertEqual((await store.head(doc))?.attributes, '', 'stored attributes')
  }),
  test('a commit on a document never seen must begin it, on version 0', async ({ store }) => {
    await assertConflict(store, append(doc, 0), 'conflicting append')
    await assertConflict(store, end(doc, 0), 'conflicting deletion')
    await assertConflict(store, begin(doc, { on: 1 }), 'begin on version 1')
  }),
  test('a commit on another version than the last is refused and changes nothing', async ({ store }) => {
    await store.commit(begin(doc, { changes: ['a', 'b', 'c'] }))
    for (const on of [0, 1, 2, 4, 1000]) {
      await assertConflict(store, append(doc, on), `append on ${on}`)
      await assertConflict(store, end(doc, on), `end on ${on}`)
      await assertConflict(store, append(doc, on, { changes: ['x', 'y'] }), `two entries on ${on}`)
    }
  }),
  test('a commit of another incarnation is refused and changes nothing', async ({ store }) => {
    await store.commit(begin(doc))
    await assertConflict(store, append(doc, 1, { incarnation: 'i2' }), 'conflicting append')
    await assertConflict(store, end(doc, 1, { incarnation: 'i2' }), 'conflicting deletion')
  }),
  test('a living document cannot begin', async ({ store }) => {
    await store.commit(begin(doc))
    await assertConflict(store, begin(doc, { on: 1, incarnation: 'i2' }), 'creation with a new incarnation id')
    await assertConflict(store, begin(doc, { on: 1 }), 'repeated creation')
    await assertConflict(store, begin(doc, { on: 0, incarnation: 'i2' }), 'creation of an existing document')
  }),
  test('a deleted document can only begin again, on its last version, in another incarnation', async ({ store }) => {
    await store.commit(begin(doc))
    await store.commit(end(doc, 1))
    await assertConflict(store, append(doc, 2), 'conflicting append')
    await assertConflict(store, end(doc, 2), 'conflicting deletion')
    await assertConflict(store, begin(doc, { on: 0, incarnation: 'i2' }), 'recreation at version 0')
    await assertConflict(store, begin(doc, { on: 1, incarnation: 'i2' }), 'begin on the previous version')
    await assertConflict(store, begin(doc, { on: 2, incarnation: 'i1' }), 'reuse of a deleted incarnation')
    await store.commit(begin(doc, { on: 2, incarnation: 'i2' }))
  }),
  test('a commit that breaks the contract is refused and changes nothing', async ({ store }) => {
    await store.commit(begin(doc))
    const before = await observe(store)
    const bad: Commit[] = [
      append(doc, 1, { changes: [] }),
      end(doc, 1, { changes: [] }),
      end(doc, 1, { changes: ['a', 'b'] }),
      append(doc, -1),
      append(doc, 1.5),
      append(doc, Number.NaN),
      append(doc, 2 ** 53),
      append(doc, 1, { receipt: receiptOf('key', { expiresAtMs: Number.NaN }) }),
      append(doc, 1, { receipt: receiptOf('key', { expiresAtMs: 1.5 }) }),
    ]
    for (const commit of bad) await assertRefused(store.commit(commit), 'STORE_ARGUMENT', JSON.stringify(commit))
    assertEqual(await observe(store), before, 'nothing has changed')
  }),
  test('names of any content are kept apart', async ({ store }) => {
    for (const name of awkwardNames) {
      await store.commit(begin(docAt(name), { changes: [`id ${name}`], incarnation: name, attributes: name }))
      await store.commit(begin(docAt('doc', name), { changes: [`tenant ${name}`] }))
    }
    for (const name of awkwardNames) {
      const head = await store.head(docAt(name))
      assertEqual(head?.key, docAt(name), 'document key')
      assertEqual(head?.incarnation, name, 'incarnation id')
      assertEqual(head?.attributes, name, 'stored attributes')
      assertEqual(await logOf(store, docAt(name)), [`1:id ${name}`], 'log of an id')
      assertEqual(await logOf(store, docAt('doc', name)), [`1:tenant ${name}`], 'log of a tenant')
      assertEqual((await tenantLogOf(store, name)).length, 1, 'tenant log')
    }
  }),
  test('changes are any bytes: none, all values, many, part of a larger buffer', async ({ store }) => {
    const every = Uint8Array.from({ length: 256 }, (_, i) => i)
    const large = manyBytes(1024 * 1024)
    const changes = [new Uint8Array(0), every, every.subarray(7, 99), large]
    const entries = changes.map((change, i) => ({ change, attributes: i === 0 ? '' : `{"i":${i}}` }))
    await store.commit({ ...begin(doc), entries })
    const log = await store.log(doc, { after: 0, limit: 10 })
    for (const [i, entry] of entries.entries()) {
      const { change, attributes } = log[i]!
      assertEqual({ change, attributes }, entry, `entry ${i}`)
    }
  }),
  test('many entries of one commit have versions without gaps', async ({ store }) => {
    const changes = Array.from({ length: 2500 }, (_, i) => `c${i}`)
    await store.commit(begin(doc, { changes }))
    const expected = changes.map((change, i) => `${i + 1}:${change}`)
    assertEqual(await logOf(store, doc), expected, 'log entries')
  }),
  test('bytes handed out are private copies', async ({ store }) => {
    const stored = await store.commit(begin(doc, { changes: ['first', 'second'] }))
    await store.compact(doc, { version: 1, incarnation: 'i1', bytes: bytesOf('state'), attributes: '' }, 0)
    const spoil = async () => {
      for (const { change } of stored) change.fill(0)
      for (const { change } of await store.log(doc, { after: 0, limit: 10 })) change.fill(0)
      for (const { change } of await store.tenantLog('tenant', { after: 0, limit: 10 })) change.fill(0)
      ;(await store.snapshot(doc))!.bytes.fill(0)
    }
    await spoil()
    await spoil()
    assertEqual(await logOf(store, doc), ['1:first', '2:second'], 'log entries')
    assertEqual(await tenantLogOf(store), ['doc@i1 1:first', 'doc@i1 2:second'], 'tenant log')
    assertEqual((await store.snapshot(doc))?.bytes, bytesOf('state'), 'stored snapshot')
  }),
  test('what was committed is read at once', async ({ store }) => {
    await store.commit(begin(doc))
    for (let version = 1; version < 50; version += 1) {
      await store.commit(append(doc, version))
      assert((await store.head(doc))!.version === version + 1, `the head must be at version ${version + 1}`)
      assertEqual((await logOf(store, doc, version)).length, 1, 'one entry after the previous version')
    }
  }),
]
