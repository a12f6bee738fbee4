/** Writes and reads the golden file, which is a SQL dump because a Worker cannot open a database file. */
import type { Store } from '@joinery/sync'
import { durableObjectStore, type ObjectStorage } from '../../src/durable-object.ts'
import { memoryStore } from '../../src/memory.ts'
import { assertEqual } from '../../src/testing/assert.ts'
import { append, begin, doc, docAt, end, receiptOf, snapshotOf } from '../../src/testing/case.ts'

/** Looks like a reference, so it is split despite its small size. */
const change = Uint8Array.of(0xff, 0x4a, 0x4e, 0x52, 0x59, 0x70, 0, 1, ...new Uint8Array(32))

async function fill(store: Store): Promise<Store> {
  await store.commit(begin(doc, { changes: ['a', 'b'], receipt: receiptOf('key', { expiresAtMs: 5 }) }))
  await store.compact(doc, snapshotOf(2), 1)
  await store.commit(begin(docAt('deleted')))
  await store.commit(end(docAt('deleted'), 1))
  await store.commit({ ...append(doc, 2), entries: [{ change, attributes: '' }] })
  await store.setValue('name\0', 'value \u{1f600}')
  return store
}

export async function writeDump(storage: ObjectStorage): Promise<string> {
  await fill(await durableObjectStore(storage, { random: (count) => new Uint8Array(count) }))
  const literal = (value: unknown) =>
    value instanceof ArrayBuffer ? `x'${Buffer.from(value).toString('hex')}'` : `${value}`
  const insertsOf = (table: unknown) =>
    Array.from(
      storage.sql.exec(`SELECT * FROM ${table}`),
      (row) => `INSERT INTO ${table} VALUES (${Object.values(row).map(literal)})`,
    )
  const schema = [...storage.sql.exec("SELECT * FROM sqlite_schema WHERE name GLOB 'joinery_*'")]
  return `${schema.flatMap(({ type, name, sql }) => [sql, ...(type === 'table' ? insertsOf(name) : [])]).join(';\n')};\n`
}

export async function checkDump(storage: ObjectStorage, dump: string): Promise<void> {
  storage.sql.exec(dump)
  const use = async (store: Store) => [
    await store.commit(append(doc, 3)),
    await store.documents('tenant', { limit: 10, deleted: true }),
    await store.tenantLog('tenant', { after: 0, limit: 10 }),
    await store.snapshot(doc),
    await store.receipts('tenant', { limit: 10 }),
    await store.values(''),
  ]
  const store = await durableObjectStore(storage)
  assertEqual(store.identity, { storeId: '0'.repeat(32), continuous: true }, 'identity')
  assertEqual(await use(store), await use(await fill(await memoryStore())), 'content')
}
