/** The port for versions that outlive the log. `features/history` implements it. */
import type { Doc } from '@joinery/core'
import type { DocumentHead, DocumentKey, OnDamaged, Store, StoredSnapshot } from '@joinery/sync'

/** A compaction that is about to happen. */
export interface Cut {
  readonly head: DocumentHead
  readonly keepAfter: number
  readonly snapshot: StoredSnapshot
  /** Nobody has asked for the history to be removed. */
  readonly isAutomatic: boolean
  /** Reads the log of the document. What the compaction has read already comes from memory. */
  readonly log: Store['log']
  /**
   * Builds the snapshot of a version that is cut, in the compaction thread if it is large. Starts at `earlier` if
   * given. Resolves to undefined if the log no longer leads to the version. One call at a time.
   */
  snapshotAt(version: number, earlier: StoredSnapshot | undefined): Promise<StoredSnapshot | undefined>
}

export interface KeptVersions {
  /** A kept version of the head's incarnation, for reading; undefined if there is none. */
  at(head: DocumentHead, version: number): Promise<Doc | undefined>
  /** All kept versions of the head's incarnation. Throws if one cannot be read. */
  all(head: DocumentHead): AsyncIterable<Doc>
  /** A text that changes whenever a version of the document is added or removed. */
  revision(key: DocumentKey): Promise<string>
  /** Returns a test for whether versions may be kept of an incarnation, also if the store lacks its document. */
  heldFor(key: DocumentKey): Promise<(incarnation: string) => boolean>
  /** Called before a compaction cuts the log up to `keepAfter`. Reports its failures, and never rejects. */
  beforeCut(cut: Cut): Promise<void>
  /** Removes the versions that have no name. */
  discardUnnamed(key: DocumentKey): Promise<void>
  /** Whether a kept version names a subject. Without `onDamaged`, it throws if one is damaged. */
  mentions(key: DocumentKey, subject: string, onDamaged?: OnDamaged): Promise<boolean>
  /** Removes the versions that have no name, and a subject from the others. */
  forget(key: DocumentKey, subject: string): Promise<void>
  /** Does the same for each missing or unreadable document of a tenant whose kept versions name the subject. */
  forgetInMissing(tenant: string, subject: string, onDamaged: OnDamaged): Promise<void>
  /** Called after a document was deleted. Reports its failures, and never rejects. */
  removed(key: DocumentKey): Promise<void>
  /** Ends background work, and waits for what is in progress. */
  close(): Promise<void>
}
