import type { DocumentKey, LogEntry, Store, StoredDocument } from '@joinery/sync'
import { assert, assertEqual, assertRefused, outcomeOf } from './assert.ts'
import {
  append,
  begin,
  doc,
  docAt,
  end,
  logOf,
  manyBytes,
  needing,
  type StoreCase,
  snapshotOf,
  tenantLogOf,
  test,
} from './case.ts'
import { awkwardNames } from './commit-cases.ts'
import { deletedOne, entry, impossible, plain } from './stored-documents.ts'

/** Reads all parts of a document, in the form that `importDocument` accepts. */
async function taken(store: Store, key: DocumentKey = doc): Promise<StoredDocument> {
  const head = (await store.head(key))!
  const tombstone = await store.tombstone(key)
  const snapshot = await store.snapshot(key)
  const log = await store.log(key, { after: 0, limit: 1_000_000 })
  return { head, log, ...(tombstone && { tombstone }), ...(snapshot && { snapshot }) }
}

/** Fills a tenant with documents in every possible state, with interleaved log positions. */
async function fill(store: Store, tenant = 'tenant'): Promise<readonly DocumentKey[]> {
  const [long, folded, bare, deleted, second] = ['long', 'folded', 'bare', 'deleted', 'second'].map((id) =>
    docAt(id, tenant),
  )
  for (const key of [long!, folded!, bare!, deleted!, second!])
    await store.commit(begin(key, { changes: ['a', 'b', 'c'] }))
  for (const key of [second!, deleted!]) await store.commit(end(key, 3, { changes: [`end of ${key.id}`] }))
  await store.commit(append(long!, 3, { changes: ['d'] }))
  await store.compact(folded!, snapshotOf(2), 1)
  await store.commit(begin(second!, { on: 4, incarnation: 'i2', changes: ['e', 'f'], attributes: 'again' }))
  await store.compact(bare!, snapshotOf(3), 3)
  await store.commit(append(long!, 4, { changes: ['g'] }))
  await store.compact(second!, snapshotOf(6, 'i2'), 5)
  return [long!, folded!, bare!, deleted!, second!]
}

export const importCases: readonly StoreCase[] = [
  test('a tombstone is found by its document, through the incarnation that follows', async ({ store }) => {
    assertEqual(await store.tombstone(doc), undefined, 'tombstone of an unknown document')
    await store.commit(begin(doc, { changes: ['a', 'b'] }))
    assertEqual(await store.tombstone(doc), undefined, 'tombstone of a first incarnation')
    const [first] = await store.commit(end(doc, 2))
    assertEqual(await store.tombstone(doc), first, 'tombstone of a deleted document')
    await store.commit(begin(doc, { on: 3, incarnation: 'i2', changes: ['c', 'd'] }))
    assertEqual(await store.tombstone(doc), first, 'tombstone after recreation')
    await store.compact(doc, snapshotOf(5, 'i2'), 5)
    assertEqual(await store.tombstone(doc), first, 'tombstone after compaction')
    const [second] = await store.commit(end(doc, 5, { incarnation: 'i2' }))
    assertEqual(await store.tombstone(doc), second, 'tombstone after the second deletion')
  }),
  test('what another store has is here as it was there: versions, positions, snapshot, tombstone, order of arrival', async ({
    store,
    openOther,
  }) => {
    const other = await openOther()
    for (const key of await fill(other)) await store.importDocument(await taken(other, key), { arrival: 'kept' })
    const page = { after: 0, limit: 1000 }
    for (const { key } of (await other.documents('tenant', { limit: 100, deleted: true })).items) {
      assertEqual(await taken(store, key), await taken(other, key), key.id)
    }
    assertEqual(await store.tenantLog('tenant', page), await other.tenantLog('tenant', page), 'order of arrival')
    const all = { limit: 100, deleted: true }
    assertEqual(await store.documents('tenant', all), await other.documents('tenant', all), 'document listing')
  }),
  test('an imported document goes on: versions and positions without gap and without repeat', async ({
    store,
    openOther,
  }) => {
    const other = await openOther()
    const keys = await fill(other)
    for (const key of [...keys].reverse()) await store.importDocument(await taken(other, key), { arrival: 'kept' })
    const [last] = (await other.tenantLog('tenant', { after: 0, limit: 1000 })).slice(-1)
    let position = last!.position
    for (const key of keys) {
      const { version, deleted, incarnation } = (await store.head(key))!
      await assertRefused(store.commit(append(key, version - 1, { incarnation })), 'STORE_CONFLICT', 'stale append')
      const next = deleted ? begin(key, { on: version, incarnation: 'i9' }) : append(key, version, { incarnation })
      if (deleted)
        await assertRefused(store.commit(begin(key, { on: version, incarnation })), 'STORE_CONFLICT', 'ended')
      const [stored] = await store.commit(next)
      assertEqual(stored!.version, version + 1, 'document version')
      assert(stored!.position > position, 'log positions must increase')
      position = stored!.position
    }
    await store.compact(keys[0]!, snapshotOf(5), 5)
    assertEqual(await logOf(store, keys[0]!), ['6:change'], 'log after a compaction')
  }),
  test('positions are those of a tenant: the same ones of two tenants do not meet', async ({ store }) => {
    for (const tenant of ['one', 'two', 'three']) {
      await store.importDocument(plain(docAt('b', tenant), [1, 4]), { arrival: 'kept' })
      await store.importDocument(plain(docAt('a', tenant), [2, 3]), { arrival: 'kept' })
    }
    for (const tenant of ['one', 'two', 'three']) {
      const log = await store.tenantLog(tenant, { after: 1, limit: 10 })
      assertEqual(
        log.map(({ key, version, position }) => [key.id, version, position]),
        [
          ['a', 1, 2],
          ['a', 2, 3],
          ['b', 2, 4],
        ],
        `order of ${tenant}`,
      )
    }
  }),
  test('what arrives now comes after everything, in its own order', async ({ store, openOther }) => {
    const other = await openOther()
    const keys = await fill(other)
    await store.commit(begin(docAt('here')))
    const before = await tenantLogOf(store)
    for (const key of keys) await store.importDocument(await taken(other, key), { arrival: 'now' })
    const arrived = await store.tenantLog('tenant', { after: 0, limit: 1000 })
    assertEqual((await tenantLogOf(store)).slice(0, before.length), before, 'existing entries come first')
    const expected = await Promise.all(keys.map(async (key) => versionsOf(await taken(other, key))))
    assertEqual(
      arrived.slice(before.length).map(({ key, version }) => [key.id, version]),
      expected.flat(),
      'imported entries, in order',
    )
    for (const key of keys) {
      const [mine, theirs] = [await taken(store, key), await taken(other, key)]
      assertEqual(mine.head, theirs.head, 'document head')
      assertEqual(mine.snapshot, theirs.snapshot, 'stored snapshot')
    }
  }),
  test('a document that is there, or was, is refused and stays as it is', async ({ store }) => {
    await store.commit(begin(doc, { changes: ['x', 'y', 'z'] }))
    await store.compact(doc, snapshotOf(2), 1)
    const before = [await taken(store), await tenantLogOf(store)]
    await assertRefused(store.importDocument(plain(), { arrival: 'now' }), 'STORE_CONFLICT', 'an existing document')
    await assertRefused(store.importDocument(deletedOne, { arrival: 'kept' }), 'STORE_CONFLICT', 'existing, "kept"')
    assertEqual([await taken(store), await tenantLogOf(store)], before, 'nothing has changed')
    await store.commit(end(doc, 3))
    await assertRefused(store.importDocument(plain(), { arrival: 'now' }), 'STORE_CONFLICT', 'a deleted document')
    assertEqual(await tenantLogOf(store), ['doc@i1 4:end'], 'the tombstone is kept')
  }),
  test('an import may take the place of what is there, of which nothing remains', async ({ store, openOther }) => {
    const other = await openOther()
    const keys = await fill(other)
    const states = await Promise.all(keys.map((key) => taken(other, key)))
    // For every pair of document states, try replacing one with the other.
    for (const state of states) {
      const at = (of: StoredDocument): StoredDocument => renamed(of, doc)
      for (const before of states) {
        await store.importDocument(at(before), { arrival: 'kept', replaces: true })
        await store.importDocument(at(state), { arrival: 'kept', replaces: true })
        assertEqual(await taken(store), at(state), `${state.head.key.id} in place of ${before.head.key.id}`)
        const { tombstone: end, log } = at(state)
        const arrived = await store.tenantLog('tenant', { after: 0, limit: 100 })
        assertEqual(arrived, [...(end ? [end] : []), ...log], 'no other entries were added')
        const living = await store.documents('tenant', { limit: 10 })
        assertEqual(living.items.length, state.head.deleted ? 0 : 1, 'listed unless deleted')
      }
    }
  }),
  test('a position that another document has is refused, and nothing of the import stays', async ({ store }) => {
    await store.importDocument(plain(docAt('first'), [3, 7]), { arrival: 'kept' })
    const clash = store.importDocument(plain(docAt('second'), [5, 7]), { arrival: 'kept' })
    const fine = store.importDocument(plain(docAt('third'), [4, 6]), { arrival: 'kept' })
    assertEqual([await outcomeOf(clash), await outcomeOf(fine)], ['STORE_CONFLICT', 'stored'], 'import outcomes')
    assertEqual(await store.head(docAt('second')), undefined, 'no document is stored')
    const log = await store.tenantLog('tenant', { after: 0, limit: 10 })
    assertEqual(
      log.map(({ key, position }) => `${key.id} ${position}`),
      ['first 3', 'third 4', 'third 6', 'first 7'],
      'log entries',
    )
    await store.importDocument(plain(docAt('second'), [5, 8]), { arrival: 'kept' })
  }),
  test('a document is rewritten in place only while its head is the same', async ({ store }) => {
    const options = { arrival: 'kept', replaces: true, ifSameHead: true } as const
    const original = plain()
    const rewritten = { ...original, log: original.log.map((entry) => ({ ...entry, attributes: 'rewritten' })) }
    await assertRefused(store.importDocument(rewritten, options), 'STORE_CONFLICT', 'a missing document')
    await store.importDocument(original, { arrival: 'kept' })
    await store.importDocument(rewritten, options)
    assertEqual(await taken(store), rewritten, 'the rewritten document')
    const { key, version: expectedVersion, incarnation } = original.head
    const entries = [{ change: Uint8Array.of(1), attributes: '' }]
    await store.commit({ key, expectedVersion, kind: 'append', incarnation, entries })
    await assertRefused(store.importDocument(original, options), 'STORE_CONFLICT', 'a document with a later change')
  }),
  test('what no store can have is refused and changes nothing', async ({ store }) => {
    for (const [what, document] of Object.entries(impossible)) {
      await assertRefused(store.importDocument(document, { arrival: 'kept' }), 'STORE_ARGUMENT', what)
    }
    assertEqual(await store.head(doc), undefined, 'no document is stored')
    assertEqual(await tenantLogOf(store), [], 'the log is empty')
    for (const possible of [plain(), deletedOne]) {
      await store.importDocument(possible, { arrival: 'kept', replaces: true })
      assertEqual(await taken(store), possible, 'a valid document is accepted')
    }
  }),
  test('names and bytes of any kind are imported as they are', async ({ store }) => {
    const every = Uint8Array.from({ length: 256 }, (_, i) => i)
    for (const [i, name] of awkwardNames.entries()) {
      const key = docAt(name, name)
      const snapshot = {
        version: 1,
        incarnation: name,
        bytes: i === 0 ? new Uint8Array(0) : every.subarray(i),
        attributes: name,
      }
      const change = i === 1 ? manyBytes(300_000) : every.subarray(0, i)
      const log = [entry(2, 9, { key, incarnation: name, change, attributes: name })]
      const head = { key, version: 2, incarnation: name, deleted: false, attributes: name, snapshotVersion: 1 }
      const document = { head: { ...head, compactedVersion: 1 }, snapshot, log }
      await store.importDocument(document, { arrival: 'kept' })
      assertEqual(await taken(store, key), document, JSON.stringify(name))
    }
  }),
  test('of many that import one document exactly one wins', async ({ store }) => {
    const states = Array.from({ length: 30 }, (_, i) => plain(doc, [i * 2 + 1, i * 2 + 2]))
    const outcomes = await Promise.all(
      states.map((state, i) => outcomeOf(store.importDocument(state, { arrival: i % 2 === 0 ? 'kept' : 'now' }))),
    )
    assertEqual(outcomes.filter((one) => one === 'stored').length, 1, 'number of successful writes')
    assertEqual((await tenantLogOf(store)).length, 2, 'number of log entries')
  }),
  ...needing('persistence', [
    test('everything imported is there again after close and open', async ({ store, openOther, reopen }) => {
      const other = await openOther()
      const keys = await fill(other)
      const states = await Promise.all(keys.map((key) => taken(other, key)))
      const [last] = (await other.tenantLog('tenant', { after: 0, limit: 1000 })).slice(-1)
      for (const state of states) await store.importDocument(state, { arrival: 'kept' })
      const again = await reopen()
      for (const [i, key] of keys.entries()) assertEqual(await taken(again, key), states[i]!, key.id)
      const [stored] = await again.commit(begin(docAt('new')))
      assert(stored!.position > last!.position, 'positions must keep increasing')
    }),
  ]),
]

function versionsOf({ head, tombstone: end, log }: StoredDocument): (string | number)[][] {
  return [...(end ? [end] : []), ...log].map(({ version }) => [head.key.id, version])
}

function renamed({ head, tombstone: end, snapshot, log }: StoredDocument, key: DocumentKey): StoredDocument {
  const of = (one: LogEntry): LogEntry => ({ ...one, key })
  return { head: { ...head, key }, log: log.map(of), ...(end && { tombstone: of(end) }), ...(snapshot && { snapshot }) }
}
