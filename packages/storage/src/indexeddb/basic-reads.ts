import type { DocumentKey } from '@joinery/sync'
import type { BasicReads } from '../common/adapter.ts'
import type { Connection } from './connection.ts'
import * as keys from './keys.ts'
import * as records from './records.ts'
import { answered } from './request.ts'

/** The largest count that IndexedDB's `getAll` accepts. */
const itemsMax = 2 ** 32 - 1

export function getAll<T>(source: IDBObjectStore | IDBIndex, range: IDBKeyRange, limit: number): Promise<T[]> {
  return answered(source.getAll(range, Math.min(limit, itemsMax)))
}

export function headIn(transaction: IDBTransaction, key: DocumentKey): Promise<records.HeadRecord | undefined> {
  return answered(transaction.objectStore('heads').get(keys.documentKey(key)))
}

export const basicReads: BasicReads<Pick<Connection, 'read'>> = {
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
}
