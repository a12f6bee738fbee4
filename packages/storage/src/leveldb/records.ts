/** Encodes and decodes stored records (`record-codec.ts`). Names that are part of the key are not repeated. */
import {
  DamagedStoreError,
  type DocumentHead,
  type DocumentKey,
  type LogEntry,
  type Receipt,
  type StoredSnapshot,
} from '@joinery/sync'
import type { ReceiptKey } from '../common/adapter.ts'
import type { HostValue } from '../common/checked-records.ts'
import {
  entryChecksum,
  headChecksum,
  receiptChecksum,
  snapshotChecksum,
  type Unchecked,
  valueChecksum,
} from '../common/checksums.ts'
import type { StoreMark } from '../common/identity.ts'
import { decode, record } from './record-codec.ts'

/**
 * The format version, recorded as a file name in the directory. Each change needs a new number and an entry here.
 *
 * 1. Initial format.
 * 2. Records begin with a checksum. Existing format 1 records are not rewritten.
 * 3. Snapshots may be compressed (`common/compression.ts`).
 * 4. Documents of format 3 and grants of format 2, which earlier releases would misread.
 */
export const format = 4

/** The store's identity and last position. The position is stored because compaction may delete its log entry. */
export interface StoreRecord extends StoreMark {
  readonly lastPosition: number
}

export function encodeStore({ storeId, token, transactions, lastPosition }: StoreRecord): Uint8Array {
  return record({ numbers: [transactions, lastPosition], texts: [storeId], bytes: token })
}

export function decodeStore(bytes: Uint8Array): StoreRecord {
  const { checksum, ...mark } = decode(bytes, (fields) => ({
    transactions: fields.number(),
    lastPosition: fields.number(),
    storeId: fields.text(),
    token: fields.rest(),
  }))
  if (checksum !== undefined)
    throw new DamagedStoreError('STORE_FORMAT', 'the store is damaged: the store id cannot be read')
  return mark
}

export function encodeHead(head: DocumentHead): Uint8Array {
  const { version, snapshotVersion, compactedVersion, incarnation, attributes } = head
  const numbers = [version, snapshotVersion, compactedVersion]
  return record({ checksum: headChecksum(head), numbers, texts: [incarnation, attributes] })
}

export function decodeHead({ tenant, id }: DocumentKey, deleted: boolean, bytes: Uint8Array): Unchecked<DocumentHead> {
  return decode(bytes, (fields) => ({
    key: { tenant, id },
    deleted,
    version: fields.number(),
    snapshotVersion: fields.number(),
    compactedVersion: fields.number(),
    incarnation: fields.text(),
    attributes: fields.text(),
  }))
}

export function encodeEntry(entry: LogEntry): Uint8Array {
  const { version, position, incarnation, attributes, change: bytes } = entry
  return record({
    checksum: entryChecksum(entry),
    numbers: [version, position],
    texts: [incarnation, attributes],
    bytes,
  })
}

export function decodeEntry({ tenant, id }: DocumentKey, bytes: Uint8Array | undefined): Unchecked<LogEntry> {
  return decode(bytes, (fields) => ({
    key: { tenant, id },
    version: fields.number(),
    position: fields.number(),
    incarnation: fields.text(),
    attributes: fields.text(),
    change: fields.rest(),
  }))
}

/** A position index record that points to a log entry. It needs no checksum, as the entry repeats the position. */
export interface Arrival {
  readonly id: string
  readonly version: number
  /** Whether the entry is a tombstone instead of a log entry. */
  readonly isEnd: boolean
}

export function encodeArrival({ id, version, isEnd }: Arrival): Uint8Array {
  return record({ numbers: [version, isEnd ? 1 : 0], texts: [id] })
}

export function decodeArrival(bytes: Uint8Array): Arrival {
  return decode(bytes, (fields) => ({ version: fields.number(), isEnd: fields.number() === 1, id: fields.text() }))
}

export function encodeSnapshot(key: DocumentKey, snapshot: StoredSnapshot): Uint8Array {
  const { version, incarnation, attributes, bytes } = snapshot
  return record({
    checksum: snapshotChecksum(key, snapshot),
    numbers: [version],
    texts: [incarnation, attributes],
    bytes,
  })
}

export function decodeSnapshot(bytes: Uint8Array): Unchecked<StoredSnapshot> {
  return decode(bytes, (fields) => ({
    version: fields.number(),
    incarnation: fields.text(),
    attributes: fields.text(),
    bytes: fields.rest(),
  }))
}

export function encodeReceipt(receipt: Receipt): Uint8Array {
  const { requestHash, answer, expiresAtMs = '' } = receipt
  return record({ checksum: receiptChecksum(receipt), texts: [requestHash, answer, `${expiresAtMs}`] })
}

export function decodeReceipt({ tenant, scope, key }: ReceiptKey, bytes: Uint8Array): Unchecked<Receipt> {
  return decode<Receipt>(bytes, (fields) => {
    const receipt = { tenant, scope, key, requestHash: fields.text(), answer: fields.text() }
    const expires = fields.text()
    return expires === '' ? receipt : { ...receipt, expiresAtMs: Number(expires) }
  })
}

export function encodeValue(name: string, value: string): Uint8Array {
  return record({ checksum: valueChecksum(name, value), texts: [value] })
}

export function decodeValue(name: string, bytes: Uint8Array): Unchecked<HostValue> {
  return decode(bytes, (fields) => ({ name, value: fields.text() }))
}
