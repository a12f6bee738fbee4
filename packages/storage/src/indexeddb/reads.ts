import type { Reads } from '../common/adapter.ts'
import { damaged } from '../common/checked-records.ts'
import { basicReads, getAll, headIn } from './basic-reads.ts'
import type { Connection } from './connection.ts'
import * as keys from './keys.ts'
import * as records from './records.ts'
import { answered } from './request.ts'

export const indexedDbReads: Reads<Connection> = {
  ...basicReads,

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
