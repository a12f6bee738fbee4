/**
 * The record types in the object stores. Names in keys are encoded as `KeyText`; other fields match the `Store` API.
 *
 * Records have had a `checksum` since format 3. Format 2 releases ignore it, and omit it when they rewrite a record.
 */
import type { DocumentHead, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import type { Unchecked } from '../common/checksums.ts'
import { type KeyText, toText } from './keys.ts'

/** The ownership record: the store's id, its current owner and its last log position. */
export interface MarkRecord {
  /** Empty until the first owner assigns an id. */
  readonly storeId: string
  /** The current owner's random token. A connection that finds a different token has lost ownership. */
  readonly owner: string
  readonly lastPosition: number
  /** When the owner's lease expires. Used only if Web Locks are unavailable. */
  readonly leaseUntilMs: number
}

export interface DocumentNames {
  readonly tenant: KeyText
  readonly id: KeyText
}

export interface HeadRecord extends DocumentNames, Omit<Unchecked<DocumentHead>, 'key' | 'deleted'> {
  /** The version of the document's tombstone, or 0 if it has none. */
  readonly tombstoneVersion: number
  /** Omitted for deleted documents, which excludes them from the `living` index. */
  readonly living?: 1
}

/** A log entry or tombstone. */
export interface EntryRecord extends DocumentNames, Omit<Unchecked<LogEntry>, 'key'> {}

export interface SnapshotRecord extends DocumentNames, Unchecked<StoredSnapshot> {}

export interface ReceiptRecord extends Omit<Unchecked<Receipt>, 'tenant' | 'scope' | 'key'> {
  readonly tenant: KeyText
  readonly scope: KeyText
  readonly key: KeyText
}

export function headOf({ tenant, id, living, tombstoneVersion: _, ...rest }: HeadRecord): Unchecked<DocumentHead> {
  // Validate the version, since any same-origin script can alter it. A missing version would hide commit conflicts.
  if (!(rest.version > 0)) throw new StoreError('STORE_IO', 'a stored document is damaged')
  return { key: { tenant: toText(tenant), id: toText(id) }, deleted: living === undefined, ...rest }
}

export function entryOf({ tenant, id, ...rest }: EntryRecord): Unchecked<LogEntry> {
  return { key: { tenant: toText(tenant), id: toText(id) }, ...rest }
}

export function snapshotOf({ tenant: _, id: __, ...snapshot }: SnapshotRecord): Unchecked<StoredSnapshot> {
  return snapshot
}

export function receiptOf({ tenant, scope, key, ...rest }: ReceiptRecord): Unchecked<Receipt> {
  return { tenant: toText(tenant), scope: toText(scope), key: toText(key), ...rest }
}
