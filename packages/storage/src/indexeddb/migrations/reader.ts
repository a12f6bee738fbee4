/** Reads a database of formats 1 to 4 as it is, for the import into today's format. */
import type { DocumentHead, DocumentKey, StoredContent } from '@joinery/sync'
import { checkedEntry, checkedHead, checkedSnapshot, type HostValue } from '../../common/checked-records.ts'
import { decompressed } from '../../common/compression.ts'
import { damaged } from '../../common/failure.ts'
import { openExisting } from '../existing.ts'
import { storeFailure } from '../failure.ts'
import { abortOnPageExit } from '../page-exit.ts'
import { answered } from '../request.ts'
import { withTimeout } from '../timeout.ts'
import { completed } from '../transaction-end.ts'
import { streamCodec } from './stream-codec.ts'

const STORES = ['mark', 'heads', 'log', 'snapshots', 'values']
/** The database's version is its format, except that format 3 has version 2. */
const VERSION_MAX = 4
const MARK_KEY = 'store'
const EMPTY_MARK = { storeId: '', owner: '', lastPosition: 0, leaseUntilMs: 0 }

interface HeadRecord {
  readonly tenant: IDBValidKey
  readonly id: IDBValidKey
  readonly version: number
  /** Absent if the document is deleted. */
  readonly living?: 1
}

export interface StoreListing {
  readonly storeId: string
  readonly values: readonly HostValue[]
  /** The documents that are not deleted. */
  readonly documents: readonly Pick<DocumentHead, 'key' | 'version'>[]
}

export type HeadAndContent = StoredContent & { readonly head: DocumentHead }

/** Each call reads a consistent state. */
export interface StoreReader {
  list(): Promise<StoreListing>
  /** Resolves to undefined if the document is absent or deleted. Rejects with `STORE_DAMAGED` if it is damaged. */
  content(key: DocumentKey): Promise<HeadAndContent | undefined>
  close(): void
  /** Removes the documents, the values and the store's id. */
  clear(): Promise<unknown>
}

/** Resolves to undefined if the database is missing, or is not a store of a known format. */
export async function openReader(
  factory: IDBFactory,
  name: string,
  answerMsMax: number,
): Promise<StoreReader | undefined> {
  const database = await withTimeout(answerMsMax, openExisting(factory, name))
  if (
    !database ||
    database.version > VERSION_MAX ||
    !STORES.every((each) => database.objectStoreNames.contains(each))
  ) {
    return void database?.close()
  }
  const begun: IDBTransaction[] = []
  const stopWatching = abortOnPageExit(() => begun)
  const read = async <T>(work: (transaction: IDBTransaction) => Promise<T>): Promise<T> => {
    try {
      begun.push(database.transaction(STORES))
      return await withTimeout(answerMsMax, work(begun.at(-1)!))
    } catch (error) {
      throw storeFailure(error, `cannot read ${name}`)
    }
  }
  return {
    list: () => read(list),
    content: (key) => read((transaction) => content(transaction, key)),
    close() {
      stopWatching()
      database.close()
    },
    async clear() {
      const transaction = database.transaction(STORES, 'readwrite')
      const [mark, ...others] = STORES.map((each) => transaction.objectStore(each))
      mark!.put(EMPTY_MARK, MARK_KEY)
      for (const store of others) store.clear()
      await withTimeout(answerMsMax, completed(transaction))
    },
  }
}

/** Names in keys are UTF-8: bytes in format 1, and later a string with one character for each byte. */
function textOf(name: IDBValidKey): string {
  const bytes = typeof name === 'string' ? Uint8Array.from(name, (unit) => unit.charCodeAt(0)) : (name as ArrayBuffer)
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes)
}

/** Removes the parts of its key from a record. */
function withoutNames<R extends Pick<HeadRecord, 'tenant' | 'id'>>(record: R): R {
  const { tenant: _, id: __, ...fields } = record
  return fields as R
}

async function list(transaction: IDBTransaction): Promise<StoreListing> {
  const [mark, heads, names, values] = await Promise.all([
    answered(transaction.objectStore('mark').get(MARK_KEY)),
    answered<HeadRecord[]>(transaction.objectStore('heads').getAll()),
    answered(transaction.objectStore('values').getAllKeys()),
    answered(transaction.objectStore('values').getAll()),
  ])
  return {
    storeId: mark?.storeId ?? '',
    values: names.map((name, i) => ({ name: textOf(name), value: values[i] })),
    documents: heads
      .filter(({ living }) => living)
      .map(({ tenant, id, version }) => ({ key: { tenant: textOf(tenant), id: textOf(id) }, version })),
  }
}

async function content(transaction: IDBTransaction, key: DocumentKey): Promise<HeadAndContent | undefined> {
  const hasByteKeys = transaction.db.version === 1
  const at = [key.tenant, key.id]
    .map((name) => new TextEncoder().encode(name))
    .map((bytes) => (hasByteKeys ? bytes : String.fromCharCode(...bytes)))
  const get = (store: string, ...version: number[]) => answered(transaction.objectStore(store).get([...at, ...version]))
  const [record, stored] = await Promise.all([get('heads'), get('snapshots')])
  if (!record?.living) return undefined
  if (!(record.version > 0)) throw damaged('head', key)
  const { living: _, tombstoneVersion: __, ...fields } = withoutNames(record)
  const head = checkedHead({ ...fields, key, deleted: false })
  const after = Math.max(head.snapshotVersion, head.compactedVersion)
  const versions = Array.from({ length: head.version - after }, (_, i) => after + i + 1)
  // WebKit misorders bytes in keys, so a range would miss entries.
  const rows = await (hasByteKeys
    ? Promise.all(versions.map((version) => get('log', version)))
    : answered(transaction.objectStore('log').getAll(IDBKeyRange.bound([...at, after], [...at, Infinity], true))))
  if (versions.some((version, i) => rows[i]?.version !== version)) throw damaged('change', key)
  if (head.snapshotVersion > 0 && !stored) throw damaged('snapshot', key)
  return {
    head,
    log: rows.map((row) => checkedEntry({ ...withoutNames(row), key })),
    snapshot: stored && (await decompressed(streamCodec, key, checkedSnapshot(withoutNames(stored), key))),
  }
}
