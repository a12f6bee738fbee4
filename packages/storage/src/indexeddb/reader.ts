/** Reads a store without owning it. Nothing is created, upgraded or written, and the owner may write meanwhile. */
import type { Store } from '@joinery/sync'
import { type Ask, readEntries, readHead, readSnapshot } from '../common/checked-reads.ts'
import { checkedValue } from '../common/checked-records.ts'
import { basicReads } from './basic-reads.ts'
import type { Connection } from './connection.ts'
import { format, markKey } from './format.ts'
import { withPrefix } from './keys.ts'
import type { MarkRecord } from './records.ts'
import { answered } from './request.ts'
import { withTimeout } from './timeout.ts'

export type StoreReader = Pick<Store, 'identity' | 'head' | 'log' | 'snapshot' | 'value' | 'values'>

export interface ReaderOptions {
  readonly indexedDB: IDBFactory
  readonly name: string
  readonly answerMsMax: number
}

/** Returns the result of `read`, or undefined if the database is missing, compressed or in another format. */
export async function readIndexedDb<R>(
  { indexedDB, name, answerMsMax }: ReaderOptions,
  read: (store: StoreReader) => Promise<R>,
): Promise<R | undefined> {
  const opening = openExisting(indexedDB, name)
  try {
    const database = await withTimeout(answerMsMax, opening)
    return database?.version === format ? await read(await readerOf(database, answerMsMax)) : undefined
  } finally {
    // Close the database even if it opens after the timeout, or it would block upgrades.
    opening.then(
      (database) => database?.close(),
      () => {
        // Ignore the error: the caller has already received it, or has timed out.
      },
    )
  }
}

/** Opens a database without upgrading it. Resolves to undefined if it does not exist. */
export function openExisting(indexedDB: IDBFactory, name: string): Promise<IDBDatabase | undefined> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(name)
    request.onupgradeneeded = () => {
      resolve(undefined)
      request.transaction?.abort()
    }
    answered(request).then(resolve, reject)
  })
}

async function readerOf(database: IDBDatabase, answerMsMax: number): Promise<StoreReader> {
  const source: Pick<Connection, 'read'> = { read: (...names) => database.transaction(names) }
  const ask: Ask<typeof source> = (read) => withTimeout(answerMsMax, Promise.resolve(read(basicReads, source)))
  const marks = database.transaction('mark', 'readonly', { durability: 'strict' })
  const { storeId } = await ask(() => answered<MarkRecord>(marks.objectStore('mark').get(markKey)))
  return {
    identity: { storeId, continuous: marks.durability === 'strict' },
    head: (key) => readHead(ask, key),
    log: (key, options) => readEntries(ask, key, options),
    snapshot: (key) => readSnapshot(ask, key),
    async value(name) {
      const found = await ask((reads) => reads.value(source, name))
      return found && checkedValue(found).value
    },
    values: async (prefix) => (await ask((reads) => reads.values(source, prefix))).map(checkedValue),
  }
}

/** Returns the values whose names start with `prefix`, from every store in this origin. */
export async function valuesInOrigin(indexedDB: IDBFactory, prefix: string): Promise<unknown[]> {
  const read = async ({ name = '' }: IDBDatabaseInfo): Promise<unknown[]> => {
    const database = await openExisting(indexedDB, name)
    const isStore = ['heads', 'values'].every((each) => database?.objectStoreNames.contains(each))
    const request = isStore && database?.transaction('values').objectStore('values').getAll(withPrefix(prefix))
    database?.close()
    return request ? answered(request) : []
  }
  return (await Promise.all((await indexedDB.databases()).map(read))).flat()
}
