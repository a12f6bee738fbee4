import type { DocumentKey } from '@joinery/sync'
import type { Reads } from '../common/adapter.ts'
import { damaged } from '../common/checked-records.ts'
import type { Connection } from './connection.ts'
import * as keys from './keys.ts'
import * as records from './records.ts'
import { answered } from './request.ts'

/** The largest count that IndexedDB's `getAll` accepts. */
const itemsMax = 2 ** 32 - 1

function getAll<T>(source: IDBObjectStore | IDBIndex, range: IDBKeyRange, limit: number): Promise<T[]> {
  return answered(source.getAll(range, Math.min(limit, itemsMax)))
}

function headIn(transaction: IDBTransaction, key: DocumentKey): Promise<records.HeadRecord | undefined> {
  return answered(transaction.objectStore('heads').get(keys.documentKey(key)))
}

export const indexedDbReads: Reads<Connection> = {
  async head(connection, key) {
    const record = await headIn(connection.read('heads'), key)
    return record && records.headOf(record)
  },

  async log(connection, key, options) {
    const transaction = connection.read('heads', 'log')
    const head = await headIn(transaction, key)
    if (!head) return []
    // Start after `compactedVersion` to skip the tombstone, which is not part of the log.
    const after = Math.max(options.after, head.compactedVersion)
    const log = transaction.objectStore('log')
    const found = await getAll<records.EntryRecord>(log, keys.versionsAfter(key, after), options.limit)
    return found.map(records.entryOf)
  },

  async snapshot(connection, key) {
    const record = await answered(connection.read('snapshots').objectStore('snapshots').get(keys.documentKey(key)))
    return record && records.snapshotOf(record)
  },

  async documents(connection, tenant, { prefix, after, deleted, limit }) {
    const front = deleted ? [keys.toKey(tenant)] : [1, keys.toKey(tenant)]
    const range = keys.idsAfter(front, prefix, after)
    if (!range) return []
    const heads = connection.read('heads').objectStore('heads')
    const found = await getAll<records.HeadRecord>(deleted ? heads : heads.index('living'), range, limit)
    return found.map(records.headOf)
  },

  async value(connection, name) {
    const value = await answered(connection.read('values').objectStore('values').get(keys.toKey(name)))
    return value === undefined ? undefined : { name, value }
  },

  async values(connection, prefix) {
    const values = connection.read('values').objectStore('values')
    const range = keys.withPrefix(prefix)
    const [names, found] = await Promise.all([answered(values.getAllKeys(range)), answered(values.getAll(range))])
    return names.map((name, i) => ({ name: keys.toText(name as keys.KeyText), value: found[i] }))
  },

  async tenantLog(connection, tenant, { after, limit }) {
    const arrivals = connection.read('log').objectStore('log').index('arrival')
    const found = await getAll<records.EntryRecord>(arrivals, keys.positionsAfter(tenant, after), limit)
    return found.map(records.entryOf)
  },

  async tombstone(connection, key) {
    const transaction = connection.read('heads', 'log')
    const head = await headIn(transaction, key)
    if (!head?.tombstoneVersion) return undefined
    const at = [...keys.documentKey(key), head.tombstoneVersion]
    const record = await answered(transaction.objectStore('log').get(at))
    if (!record) throw damaged('tombstone', key)
    return records.entryOf(record)
  },

  /** Lists tenants by skip-scanning the keys (a few cursor steps per tenant), as no tenant list is stored. */
  async tenants(connection, { after, limit }) {
    const transaction = connection.read('heads', 'receipts')
    const behind = after === undefined ? undefined : keys.toKey(after)
    const some = await Promise.all(
      ['heads', 'receipts'].map((name) => tenantsIn(transaction.objectStore(name), behind, limit)),
    )
    return [...new Set(some.flat().sort().map(keys.toText))].slice(0, limit)
  },

  async receipt(connection, { tenant, scope, key }) {
    const at = [tenant, scope, key].map(keys.toKey)
    const record = await answered(connection.read('receipts').objectStore('receipts').get(at))
    return record && records.receiptOf(record)
  },

  async receipts(connection, tenant, { after, limit }) {
    const receipts = connection.read('receipts').objectStore('receipts')
    const found = await getAll<records.ReceiptRecord>(receipts, keys.receiptsAfter(tenant, after), limit)
    return found.map(records.receiptOf)
  },
}

async function tenantsIn(
  store: IDBObjectStore,
  after: keys.KeyText | undefined,
  limit: number,
): Promise<keys.KeyText[]> {
  const found: keys.KeyText[] = []
  const request = store.openKeyCursor(after === undefined ? null : IDBKeyRange.lowerBound(keys.behindTenant(after)))
  for (;;) {
    const cursor = await answered(request)
    if (!cursor || found.length === limit) return found
    const [tenant] = cursor.primaryKey as [keys.KeyText]
    found.push(tenant)
    cursor.continue(keys.behindTenant(tenant))
  }
}
