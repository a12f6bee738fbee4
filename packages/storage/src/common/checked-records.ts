/** Checksum verification. Each function returns the record without its checksum, or throws `DamagedRecordError`. */
import type { DamagedRecord, DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import { DamagedRecordError } from '@joinery/sync/internal/store'
import {
  expectedChecksum,
  headChecksum,
  receiptChecksum,
  snapshotChecksum,
  type Unchecked,
  valueChecksum,
} from './checksums.ts'

export interface HostValue {
  readonly name: string
  readonly value: string
}

function checked<T>({ checksum, ...rest }: Unchecked<T>, checksumOf: (record: T) => number, name: DamagedRecord): T {
  if (checksum !== undefined && checksum !== checksumOf(rest as T)) throw new DamagedRecordError(name)
  return rest as T
}

/** Verifies a head against the requested `key`, as a damaged index may lead to another document's intact head. */
export function checkedHead(head: Unchecked<DocumentHead>, key: DocumentKey = head.key): DocumentHead {
  const checksumOf = (found: DocumentHead) => headChecksum({ ...found, key })
  return checked(head, checksumOf, { type: 'head', tenant: key.tenant, id: key.id })
}

export function checkedEntry(entry: Unchecked<LogEntry>, type: 'change' | 'tombstone' = 'change'): LogEntry {
  return checked(entry, () => expectedChecksum(entry), { type, tenant: entry.key.tenant, id: entry.key.id })
}

export function checkedSnapshot(snapshot: Unchecked<StoredSnapshot>, key: DocumentKey): StoredSnapshot {
  const checksumOf = (found: StoredSnapshot) => snapshotChecksum(key, found)
  return checked(snapshot, checksumOf, { type: 'snapshot', tenant: key.tenant, id: key.id })
}

export function checkedReceipt(receipt: Unchecked<Receipt>): Receipt {
  return checked(receipt, receiptChecksum, { type: 'receipt', tenant: receipt.tenant, id: receipt.key })
}

export function checkedValue(found: Unchecked<HostValue>): HostValue {
  return checked(found, ({ name, value }: HostValue) => valueChecksum(name, value), { type: 'value', id: found.name })
}
