import type { DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import type { Transaction } from '../common/adapter.ts'
import { positionTaken } from '../common/rules.ts'
import { documentKey, toKey, versionsAfter } from './keys.ts'
import type { StoreName } from './layout.ts'
import { entryRecord, headRecord, receiptRecord, snapshotRecord } from './make-records.ts'
import { type HeadRecord, headOf } from './records.ts'
import { answered } from './request.ts'

interface Document {
  head?: DocumentHead
  tombstoneVersion: number
  isChanged?: boolean
}

/** Implements `Transaction` on IndexedDB. All heads must be loaded with `readHead` before the first write. */
export class IndexedDbTransaction implements Transaction {
  readonly store: (name: StoreName) => IDBObjectStore
  lastPosition = 0
  readonly #documents = new Map<string, Document>()

  constructor(transaction: IDBTransaction) {
    this.store = (name) => transaction.objectStore(name)
  }

  async readHead(key: DocumentKey): Promise<void> {
    const name = nameOf(key)
    if (this.#documents.has(name)) return
    const document: Document = { tombstoneVersion: 0 }
    this.#documents.set(name, document)
    const record: HeadRecord | undefined = await answered(this.store('heads').get(documentKey(key)))
    if (record) Object.assign(document, { head: headOf(record), tombstoneVersion: record.tombstoneVersion })
  }

  /** Stores each modified document head once, regardless of how many writes changed it. */
  storeHeads(): void {
    for (const { head, tombstoneVersion, isChanged } of this.#documents.values()) {
      if (isChanged) this.store('heads').put(headRecord(head!, tombstoneVersion))
    }
  }

  #document(key: DocumentKey): Document {
    return this.#documents.get(nameOf(key))!
  }

  head(key: DocumentKey): DocumentHead | undefined {
    return this.#document(key).head
  }

  setHead(head: DocumentHead): void {
    Object.assign(this.#document(head.key), { head, isChanged: true })
  }

  nextPosition(): number {
    return this.lastPosition + 1
  }

  putEntry(entry: LogEntry, isTombstone: boolean): void {
    this.lastPosition = Math.max(this.lastPosition, entry.position)
    if (isTombstone) this.#document(entry.key).tombstoneVersion = entry.version
    this.store('log').put(entryRecord(entry))
  }

  putSnapshot(key: DocumentKey, snapshot: StoredSnapshot): void {
    this.store('snapshots').put(snapshotRecord(key, snapshot))
  }

  cutLog({ key, compactedVersion }: DocumentHead, upTo: number): void {
    this.store('log').delete(versionsAfter(key, compactedVersion, upTo))
  }

  dropContent({ key }: DocumentHead): void {
    this.#document(key).tombstoneVersion = 0
    this.store('log').delete(versionsAfter(key, 0))
    this.store('snapshots').delete(documentKey(key))
  }

  async requireFree({ tenant, id }: DocumentKey, entries: readonly LogEntry[]): Promise<void> {
    const arrivals = this.store('log').index('arrival')
    for (const { position } of entries) {
      const found = (await answered(arrivals.getKey([toKey(tenant), position]))) as IDBValidKey[] | undefined
      if (found && found[1] !== toKey(id)) throw positionTaken(position)
    }
  }

  putReceipt(receipt: Receipt): void {
    this.store('receipts').put(receiptRecord(receipt))
  }

  setValue(name: string, value: string | undefined): void {
    const values = this.store('values')
    if (value === undefined) values.delete(toKey(name))
    else values.put(value, toKey(name))
  }
}

/** Deletes up to `limit` expired receipts and returns the count. */
export async function purgeReceipts(transaction: IndexedDbTransaction, nowMs: number, limit: number): Promise<number> {
  const receipts = transaction.store('receipts')
  const due = await answered(receipts.index('expiry').getAllKeys(IDBKeyRange.upperBound(nowMs), limit))
  for (const key of due) receipts.delete(key)
  return due.length
}

function nameOf({ tenant, id }: DocumentKey): string {
  return JSON.stringify([tenant, id])
}
