import type { DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import type { Transaction } from '../common/adapter.ts'
import { entryChecksum, type Unchecked } from '../common/checksums.ts'
import { positionTaken } from '../common/rules.ts'
import type { Batch } from './batch.ts'
import * as keys from './keys.ts'
import * as records from './records.ts'

export const isIntactEntry = (entry: Unchecked<LogEntry>): boolean =>
  entry.checksum === undefined || entry.checksum === entryChecksum(entry)

/** Implements `Transaction` by adding operations to a LevelDB batch. */
export class LevelTransaction implements Transaction {
  readonly batch: Batch
  /** The documents of which content was deleted. */
  readonly shrunk: DocumentKey[] = []
  lastPosition: number

  constructor(batch: Batch, lastPosition: number) {
    this.batch = batch
    this.lastPosition = lastPosition
  }

  head(key: DocumentKey): Unchecked<DocumentHead> | undefined {
    for (const deleted of [false, true]) {
      const bytes = this.batch.get(keys.headKey(key, deleted))
      if (bytes) return records.decodeHead(key, deleted, bytes)
    }
    return undefined
  }

  /** Live and deleted heads have different keys, so the old key is removed when `deleted` changes. */
  setHead(head: DocumentHead, before: DocumentHead | undefined): void {
    if (before && before.deleted !== head.deleted) this.batch.del(keys.headKey(head.key, before.deleted))
    this.batch.put(keys.headKey(head.key, head.deleted), records.encodeHead(head))
  }

  nextPosition(): number {
    return this.lastPosition + 1
  }

  putEntry(entry: LogEntry, isTombstone: boolean): void {
    const { key, version, position } = entry
    this.lastPosition = Math.max(this.lastPosition, position)
    this.batch.put(isTombstone ? keys.tombstoneKey(key) : keys.logKey(key, version), records.encodeEntry(entry))
    const arrival = { id: key.id, version, isEnd: isTombstone }
    this.batch.put(keys.arrivalKey(key.tenant, position), records.encodeArrival(arrival))
  }

  putSnapshot(key: DocumentKey, snapshot: StoredSnapshot): void {
    this.batch.put(keys.snapshotKey(key), records.encodeSnapshot(key, snapshot))
  }

  /** Log versions after `compactedVersion` are contiguous, so their keys are known without a scan. */
  cutLog({ key, compactedVersion }: DocumentHead, upTo: number): void {
    this.shrunk.push(key)
    for (let version = compactedVersion + 1; version <= upTo; version += 1)
      this.#dropEntry(key, keys.logKey(key, version))
  }

  dropContent(head: DocumentHead): void {
    // Look for entries beyond the head's version: even a head with a valid checksum can be stale.
    let last = head.version
    while (this.batch.get(keys.logKey(head.key, last + 1))) last += 1
    this.cutLog(head, last)
    this.batch.del(keys.snapshotKey(head.key))
    this.#dropEntry(head.key, keys.tombstoneKey(head.key))
  }

  /** Deletes a log entry and its position index record. */
  #dropEntry({ tenant, id }: DocumentKey, at: string): void {
    const bytes = this.batch.get(at)
    if (!bytes) return
    const entry = records.decodeEntry({ tenant, id }, bytes)
    // Do not trust the position in a damaged entry: it may point to another document's index record.
    if (isIntactEntry(entry)) this.batch.del(keys.arrivalKey(tenant, entry.position))
    this.batch.del(at)
  }

  requireFree({ tenant, id }: DocumentKey, entries: readonly LogEntry[]): void {
    for (const { position } of entries) {
      const bytes = this.batch.get(keys.arrivalKey(tenant, position))
      if (bytes && records.decodeArrival(bytes).id !== id) throw positionTaken(position)
    }
  }

  putReceipt(receipt: Receipt): void {
    const key = keys.receiptKey(receipt)
    const old = this.batch.get(key)
    const expired = old && records.decodeReceipt(receipt, old).expiresAtMs
    if (expired !== undefined && Number.isSafeInteger(expired)) this.batch.del(keys.expiryKey(expired, key))
    this.batch.put(key, records.encodeReceipt(receipt))
    if (receipt.expiresAtMs !== undefined) this.batch.put(keys.expiryKey(receipt.expiresAtMs, key), new Uint8Array(0))
  }

  /** Deletes the receipts for these expiry keys and returns the count. Skips any whose expiry has since changed. */
  purgeReceipts(expiries: readonly string[]): number {
    const due = expiries.filter((expiry) => this.batch.get(expiry) !== undefined)
    for (const expiry of due) {
      this.batch.del(expiry)
      this.batch.del(keys.receiptOfExpiry(expiry))
    }
    return due.length
  }

  setValue(name: string, value: string | undefined): void {
    if (value === undefined) this.batch.del(keys.valueKey(name))
    else this.batch.put(keys.valueKey(name), records.encodeValue(name, value))
  }
}
