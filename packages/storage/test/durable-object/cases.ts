/** What the store in a Durable Object promises beyond the contract of all stores. These run inside workerd. */
import { createHash } from 'node:crypto'
import type { Commit, LogEntry, Store } from '@joinery/sync'
import type { BilledRows } from '@joinery/test-servers/cloudflare-limits'
import { numberOf } from '../../src/durable-object/platform.ts'
import { durableObjectStore, hasStore, type ObjectStorage, type R2Bucket, r2Files } from '../../src/durable-object.ts'
import { memoryStore } from '../../src/memory.ts'
import { assert, assertEqual, assertRefused, outcomeOf } from '../../src/testing/assert.ts'
import { append, begin, doc, docAt, end, logOf, receiptOf, snapshotOf } from '../../src/testing/case.ts'
import { noise } from './noise.ts'

export interface Platform {
  readonly storage: ObjectStorage
  readonly bucket: R2Bucket
  readonly billed: () => BilledRows
}

const hash = (value: Uint8Array | string) => createHash('sha1').update(value).digest('hex')
const carrying = (commit: Commit, change: Uint8Array, attributes = ''): Commit => ({
  ...commit,
  entries: [{ change, attributes }],
})
const digest = (log: readonly LogEntry[]) => log.map((entry) => ({ ...entry, change: hash(entry.change) }))
const partsIn = ({ sql }: ObjectStorage) => numberOf(sql, 'SELECT count(*) FROM joinery_parts')
const all = { after: 0, limit: 100 }

export const cases: Record<string, (platform: Platform) => Promise<void>> = {
  async 'an append writes one row, waking up writes none, and neither reads more than a block'({ storage, billed }) {
    const costs = async (what: string, written: number, run: () => unknown) => {
      const before = billed()
      await run()
      assertEqual(billed().rowsWritten - before.rowsWritten, written, `rows written by ${what}`)
      const read = billed().rowsRead - before.rowsRead
      assert(read < 2 * 128, `${what} read ${read} rows`)
    }
    await costs('hasStore', 0, () => assertEqual(hasStore(storage), false, 'hasStore'))
    let store = await durableObjectStore(storage)
    await store.commit(begin(doc, { changes: Array(200).fill('x') }))
    await Promise.all(Array.from({ length: 600 }, (_, i) => store.commit(begin(docAt(`d${i}`)))))
    await costs('a value', 1, () => store.setValue('name', 'value'))
    await store.close()
    await costs('waking up', 0, async () => {
      assertEqual(hasStore(storage), true, 'hasStore')
      store = await durableObjectStore(storage)
      await store.setValue('name', 'value')
      await store.purgeReceipts(0)
    })
    await costs('the first append in a block', 2, () => store.commit(append(doc, 200)))
    await costs('an append to another document', 2, () => store.commit(append(docAt('d0'), 1)))
    await costs('an append', 1, () => store.commit(append(doc, 201)))
    await costs('20 changes', 1, () => store.commit(append(doc, 202, { changes: Array(20).fill('x') })))
    await costs('a receipt', 4, () => store.commit(append(doc, 222, { receipt: receiptOf('k', { expiresAtMs: 1 }) })))
    await costs('a conflict', 0, () => outcomeOf(store.commit(append(doc, 1))))
    await costs('a new document', 5, () => store.commit(begin(docAt('new'))))
    await costs('a page of a log', 0, () => store.log(doc, { after: 100, limit: 5 }))
    await costs('a page of arrivals', 0, () => store.tenantLog('tenant', { after: 100, limit: 5 }))
    await costs('a page of documents', 0, () => store.documents('tenant', { limit: 5 }))
    await costs('a tombstone', 0, () => store.tombstone(doc))
    await costs('compacting 150 entries', 8, () => store.compact(doc, snapshotOf(150), 150))
  },

  async 'documents that are edited in turns read as in the memory store, also after waking up'({ storage }) {
    let store = await durableObjectStore(storage)
    const model = memoryStore()
    const both = async (what: string, use: (store: Store) => Promise<unknown>) =>
      assertEqual(await use(store), await use(model), what)
    const random = noise(9_000)[Symbol.iterator]()
    const below = (bound: number) => (random.next().value! * 256 + random.next().value!) % bound
    for (let step = 0, position = 0; step < 400; step += 1) {
      const key = { tenant: below(8) === 0 ? 'other' : 'tenant', id: `d${below(4)}` }
      const head = await model.head(key)
      const changes = Array.from({ length: 1 + below(6) }, () => 'x'.repeat([0, 40, 40, 900, 17_000][below(5)]!))
      await both('commit', (each) =>
        each.commit(head ? append(key, head.version, { changes }) : begin(key, { changes })).then(() => 0),
      )
      position += changes.length
      if (head && below(12) === 0) {
        const keepAfter = head.compactedVersion + below(head.version - head.compactedVersion + 1)
        await both('compaction', (each) => each.compact(key, snapshotOf(head.version), keepAfter))
      }
      if (below(20) === 0) store = await store.close().then(() => durableObjectStore(storage))
      const [after, limit] = [below(position), 1 + below(40)]
      await both('head', (each) => each.head(key))
      await both('log', (each) => each.log(key, { after: after % ((head?.version ?? 0) + 1), limit }).then(digest))
      await both('arrivals', (each) => each.tenantLog(key.tenant, { after, limit }).then(digest))
    }
  },

  async 'a damaged row of several changes is reported, and later changes are kept'({ storage }) {
    const store = await durableObjectStore(storage)
    await store.commit(begin(doc, { changes: ['a', 'b', 'c'] }))
    storage.sql.exec('UPDATE joinery_log SET attributes = substr(attributes, 1, length(attributes) / 3)')
    await store.commit(append(doc, 3))
    const damaged: unknown[] = []
    const log = await store.log(doc, { ...all, onDamaged: (error) => damaged.push(error) })
    assertEqual([log.map(({ version }) => version), damaged.length], [[1, 4], 2], 'versions and reports')
  },

  async 'changes and snapshots of any size round-trip, count as used, and leave no parts'({ storage }) {
    const store = await durableObjectStore(storage)
    for (const size of [16_384, 16_385, 1_000_000, 1_000_001, 10_500_000]) {
      const [key, bytes] = [docAt(String(size)), noise(size)]
      await store.commit(carrying(begin(key), bytes))
      assertEqual(partsIn(storage), size > 16_384 ? Math.ceil(size / 1e6) : 0, 'parts')
      await store.compact(key, { ...snapshotOf(1), bytes }, 0)
      assertEqual(hash((await store.log(key, all))[0]!.change), hash(bytes), 'change')
      assertEqual(await store.usage!('tenant'), { documents: 1, bytes: 2 * size }, 'usage')
      await store.commit(append(key, 1))
      assertEqual(hash((await store.snapshot(key))!.bytes), hash(bytes), 'snapshot')
      await store.compact(key, snapshotOf(2), 2)
      assertEqual(partsIn(storage), 0, 'parts after compaction')
      await store.commit(end(key, 2))
    }
  },

  async 'attributes, answers and values may exceed a row'({ storage }) {
    const store = await durableObjectStore(storage)
    const text = '€'.repeat(700_000)
    const receipt = receiptOf('key', { answer: text, expiresAtMs: 1 })
    await store.commit(carrying(begin(doc, { attributes: text, receipt }), noise(1), text))
    await store.compact(doc, { ...snapshotOf(1), attributes: text }, 0)
    await store.importReceipts([receipt])
    await store.setValue('name', `${text}!`)
    await store.setValue('name', text)
    const records = [await store.head(doc), await store.snapshot(doc), ...(await store.tenantLog('tenant', all))]
    assertEqual(
      records.map((record) => record?.attributes === text),
      [true, true, true],
      'attributes',
    )
    assert((await store.receipt('tenant', 'scope', 'key'))?.answer === text, 'answer')
    assert((await store.value('name')) === text, 'value')
    assertEqual(await store.purgeReceipts(1), 1, 'purged receipts')
    await store.forget!([doc])
    await store.setValue('name', undefined)
    assertEqual(partsIn(storage), 0, 'parts')
  },

  async 'a change that looks like a reference neither reads nor deletes the parts of another'({ storage }) {
    const store = await durableObjectStore(storage)
    await store.commit(carrying(begin(doc), noise(20_000)))
    const [row] = [...storage.sql.exec('SELECT change FROM joinery_log')]
    const reference = new Uint8Array(row!.change as ArrayBuffer)
    await store.commit(carrying(begin(docAt('other')), reference))
    assertEqual((await store.log(docAt('other'), all))[0]!.change, reference, 'change')
    await store.commit(end(docAt('other'), 1))
    assertEqual((await store.log(doc, all))[0]!.change, noise(20_000), 'the other change')
  },

  async 'a missing part is reported as damage'({ storage }) {
    const store = await durableObjectStore(storage)
    await store.commit(carrying(begin(doc), noise(20_000)))
    storage.sql.exec('DELETE FROM joinery_parts')
    const damaged: unknown[] = []
    assertEqual(await store.log(doc, { ...all, onDamaged: (error) => damaged.push(error) }), [], 'log')
    assertEqual(damaged.length, 1, 'reports')
  },

  async 'a write that fails midway is undone alone'({ storage }) {
    const store = await durableObjectStore(storage)
    const receipt = receiptOf('key', { requestHash: 'x'.repeat(2_000_000) })
    const commits = [begin(doc), carrying(begin(docAt('bad'), { receipt }), noise(20_000)), append(doc, 1)]
    const outcomes = await Promise.all(commits.map((commit) => outcomeOf(store.commit(commit))))
    assertEqual(outcomes, ['stored', 'STORE_ARGUMENT', 'stored'], 'outcomes')
    assertEqual([await store.head(docAt('bad')), partsIn(storage)], [undefined, 0], 'remains')
  },

  async 'a full database refuses changes until a document is deleted'({ storage }) {
    const store = await durableObjectStore(storage, { limits: { databaseBytesMax: 500_000 } })
    await store.commit(carrying(begin(doc), noise(600_000)))
    assertEqual(store.full!()?.code, 'STORE_FULL', 'full()')
    await assertRefused(store.commit(append(doc, 1)), 'STORE_FULL', 'an append')
    await assertRefused(store.commit(begin(docAt('new'))), 'STORE_FULL', 'a new document')
    await store.setValue('name', 'value')
    await store.commit(end(doc, 1))
    await store.commit(begin(docAt('new')))
  },

  async 'a read beyond the limit is refused'({ storage }) {
    const store = await durableObjectStore(storage, { limits: { readBytesMax: 50_000 } })
    await store.commit(begin(doc, { changes: Array(3).fill('x'.repeat(20_000)) }))
    await assertRefused(store.log(doc, all), 'STORE_IO', 'a large page')
    assertEqual((await store.log(doc, { after: 0, limit: 1 })).length, 1, 'a small page')
    await store.commit(end(doc, 3))
  },

  async 'a commit is not acknowledged unless sync succeeds'({ storage }) {
    const store = await durableObjectStore(storage)
    storage.sync = () => Promise.reject(new Error('reset'))
    await assertRefused(store.commit(begin(doc)), 'STORE_UNKNOWN', 'the unconfirmed commit')
    await assertRefused(store.commit(append(doc, 1)), (await store.lost!).code, 'the next commit')
  },

  async 'data that is recovered from an earlier epoch gets a new id'({ storage }) {
    const identityIn = async (epoch?: string) => {
      const store = await durableObjectStore(storage, { epoch })
      await store.close()
      return store.identity
    }
    const first = await identityIn()
    const second = await identityIn('2')
    assertEqual(await identityIn('2'), { ...second, continuous: true }, 'identity in the same epoch')
    // Local workerd has no point-in-time recovery, so put the earlier row back.
    storage.sql.exec("UPDATE joinery_store SET store_id = CAST(? AS BLOB), fence_token = x''", first.storeId)
    const recovered = await identityIn('2')
    assertEqual(new Set([first, second, recovered].map(({ storeId }) => storeId)).size, 3, 'distinct ids')
    assertEqual([second.continuous, recovered.continuous], [false, false], 'continuous')
  },

  async "the application's tables are left alone"({ storage }) {
    storage.sql.exec('CREATE TABLE log (x); CREATE TABLE store (x); INSERT INTO log VALUES (7)')
    assertEqual(hasStore(storage), false, 'hasStore')
    const store = await durableObjectStore(storage)
    await store.commit(begin(doc))
    assertEqual(await logOf(store, doc), ['1:change'], 'our log')
    assertEqual(numberOf(storage.sql, 'SELECT x FROM log'), 7, 'their log')
    const others = "SELECT count(*) FROM sqlite_schema WHERE name NOT GLOB '*joinery_*' AND name NOT GLOB '_cf_*'"
    assertEqual(numberOf(storage.sql, others), 2, 'names without the prefix')
  },

  async 'a newer format and a wrong argument are refused'({ storage }) {
    await (await durableObjectStore(storage)).close()
    storage.sql.exec('UPDATE joinery_store SET format = format + 1')
    for (const attempt of ['first', 'second']) await assertRefused(durableObjectStore(storage), 'STORE_FORMAT', attempt)
    await assertRefused(durableObjectStore({ storage } as never), 'STORE_ARGUMENT', 'ctx instead of ctx.storage')
  },

  async "the guard enforces Cloudflare's limits"({ storage }) {
    const statements: [string, ...unknown[]][] = [
      ['SELECT ?, ?', new Uint8Array(1e6), new Uint8Array(1e6)],
      [`SELECT 1 IN (${Array(101).fill('?')})`, ...Array(101).fill(1)],
      [`SELECT '${'x'.repeat(100_000)}'`],
      ['SELECT ? LIKE ?', 'x', 'x'.repeat(51)],
    ]
    for (const statement of statements) {
      const run = async () => String(storage.sql.exec(...statement))
      assert((await run().catch(String)).includes('Cloudflare allows'), statement[0].slice(0, 20))
    }
  },

  async 'R2 keeps folders with similar names apart'({ bucket }) {
    await r2Files(bucket, 'acme-2').write('a', Uint8Array.of(1, 2, 3).subarray(1))
    assertEqual(new Uint8Array(await (await bucket.get('acme-2/a'))!.arrayBuffer()), Uint8Array.of(2, 3), 'object')
    for await (const { name } of r2Files(bucket, 'acme').list('')) assert(false, `listed ${name}`)
  },

  async 'R2 requests are retried only after transient errors'({ bucket }) {
    const errors = ['put: Access Denied (10003)', 'put: Reduce your concurrent request rate (10058)']
    const put = (key: string, bytes: Uint8Array) =>
      errors.length > 0 ? Promise.reject(new Error(errors.shift())) : bucket.put(key, bytes)
    const files = r2Files({ ...bucket, put }, 'retried')
    await assertRefused(files.write('a', noise(1)), 'STORE_IO', 'a denied write')
    await files.write('a', noise(2))
    assertEqual(await r2Files(bucket, 'retried').read('a'), noise(2), 'piece')
  },
}
