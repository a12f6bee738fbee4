/** The interface through which the document service reports metrics. */
import type { DamagedRecord, DocumentType } from '@joinery/sync'

/** The operations of the document service, as labelled in metrics. */
export type OperationName =
  'put' | 'apply' | 'delete' | 'read' | 'list' | 'log' | 'poll' | 'tenant_log' | 'stream' | 'subscribe' | 'change'

/** `refused` means a client error, and `failed` a server or store error. */
export type OperationOutcome = 'done' | 'refused' | 'failed'

/** The kinds of store reads, as labelled in metrics. */
export type StoreRead = 'head' | 'log' | 'snapshot' | 'documents' | 'tenant_log' | 'receipt'

/** Receives the measurements of the document service. */
export interface ServiceObserver {
  /** An operation ended. */
  operation(operation: OperationName, outcome: OperationOutcome, seconds: number): void
  /** Reports a commit that stored one or more changes to a single document. */
  stored(door: 'http' | 'session', changes: number, seconds: number, type?: DocumentType): void
  /** Reports the duration of a read from the store. */
  storeRead(read: StoreRead, seconds: number): void
  /** Time from the arrival of a session's changes until they were stored and published. */
  sent(seconds: number, type?: DocumentType): void
  /** Concurrent changes were merged. */
  merged(changes: number, type?: DocumentType): void
  /** Reports that a write is being retried because another server committed first. */
  conflict(): void
  /** A document's log was compacted. */
  compacted(): void
  /** An attempt to compact a document's log failed. */
  compactionFailed(): void
  /** Reports that a read encountered a damaged record of the given type. */
  damaged?(record: DamagedRecord['type']): void
  /** A damaged document was repaired. */
  repaired?(): void
  /** A write was forwarded to another server. If `isStored` is false, this server must store it instead. */
  forwarded?(door: 'http' | 'session', isStored: boolean): void
  /** Reports how many other servers are running on the store, and how many of them are unreachable. */
  servers?(running: number, unreachable: number): void
  /** Reports the removal of a file or of some of its pieces. */
  fileRemoved?(reason: string, bytes: number): void
  /** Reports whether file removal is paused because the file storage may not belong to this store. */
  filesInDoubt?(isInDoubt: boolean): void
  /** An event was sent to a webhook. */
  delivered?(isAccepted: boolean): void
}
