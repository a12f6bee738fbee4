/**
 * What lies in the object stores. A name that is part of a key is written as keys have it; everything else is as the port has it.
 *
 * Records have a `checksum` since format 3. Releases of format 2 ignore it, and write whole records without it.
 */
import type { DocumentHead, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import type { Unchecked } from '../common/checksums.ts'
import { type KeyText, toText } from './keys.ts'

/** The mark of the store: whose it is, and how far its order of arrival has come. */
export interface MarkRecord {
  /** Empty until the first owner has named it. */
  readonly storeId: string
  /** Random; each owner writes its own, and one that finds another's there is an owner no more. */
  readonly owner: string
  readonly lastPosition: number
  /** Where there are no Web Locks: until when the owner is taken to be alive. */
  readonly leaseUntilMs: number
}

export interface DocumentNames {
  readonly tenant: KeyText
  readonly id: KeyText
}

export interface HeadRecord extends DocumentNames, Omit<Unchecked<DocumentHead>, 'key' | 'deleted'> {
  /** The version of the tombstone that is kept beside it; 0 when there is none. */
  readonly tombstoneVersion: number
  /** Absent when deleted, so that the index of the living has no others. */
  readonly living?: 1
}

/** A change of the log, or the tombstone. */
export interface EntryRecord extends DocumentNames, Omit<Unchecked<LogEntry>, 'key'> {}

export interface SnapshotRecord extends DocumentNames, Unchecked<StoredSnapshot> {}

export interface ReceiptRecord extends Omit<Unchecked<Receipt>, 'tenant' | 'scope' | 'key'> {
  readonly tenant: KeyText
  readonly scope: KeyText
  readonly key: KeyText
}

export function headOf({ tenant, id, living, tombstoneVersion: _, ...rest }: HeadRecord): Unchecked<DocumentHead> {
  // Any script of the origin may write here. A head without a version would let a commit pass that must be refused.
  if (!(rest.version > 0)) throw new StoreError('STORE_IO', 'a document in the database is spoilt')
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
