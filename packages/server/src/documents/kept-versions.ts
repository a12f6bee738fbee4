/** The interface to saved versions, which outlive log compaction. `features/history` implements it. */
import type { Doc } from '@joinery/core'
import type { DocumentHead, DocumentKey, OnDamaged, Store, StoredSnapshot } from '@joinery/sync'

/** A compaction that is about to happen. */
export interface Cut {
  readonly head: DocumentHead
  readonly keepAfter: number
  readonly snapshot: StoredSnapshot
  /** True for routine background compaction; false if removing the history was explicitly requested. */
  readonly isAutomatic: boolean
  /** Reads the document's log. Entries that the compaction has already read come from a cache. */
  readonly log: Store['log']
  /**
   * Builds the snapshot of a version being compacted, in the worker thread if it is large. Starts from `earlier` if
   * given. Resolves to undefined if the required log entries are gone. Calls must not overlap.
   */
  snapshotAt(version: number, earlier: StoredSnapshot | undefined): Promise<StoredSnapshot | undefined>
}

export interface KeptVersions {
  /** Loads a saved version of the head's incarnation for reading. Returns undefined if there is no such version. */
  at(head: DocumentHead, version: number): Promise<Doc | undefined>
  /** Yields all saved versions of the head's incarnation. Throws if one cannot be read. */
  all(head: DocumentHead): AsyncIterable<Doc>
  /** Returns a string that changes whenever a version of the document is added or removed. */
  revision(key: DocumentKey): Promise<string>
  /** Returns a predicate that is true if versions may be stored for an incarnation, even of a missing document. */
  heldFor(key: DocumentKey): Promise<(incarnation: string) => boolean>
  /** Called before a compaction truncates the log up to `keepAfter`. Reports failures instead of rejecting. */
  beforeCut(cut: Cut): Promise<void>
  /** Removes the versions that have no name. */
  discardUnnamed(key: DocumentKey): Promise<void>
  /** Returns whether any saved version mentions a subject. Throws on damaged data unless `onDamaged` is given. */
  mentions(key: DocumentKey, subject: string, onDamaged?: OnDamaged): Promise<boolean>
  /** Removes a subject's name from all saved versions, which keep their content. */
  forget(key: DocumentKey, subject: string): Promise<void>
  /** Applies `forget` to a tenant's missing or unreadable documents whose saved versions mention the subject. */
  forgetInMissing(tenant: string, subject: string, onDamaged: OnDamaged): Promise<void>
  /** Called after a document has been deleted. Reports failures instead of rejecting. */
  removed(key: DocumentKey): Promise<void>
  /** Removes expired checkpoints, log entries and deleted content. Never rejects. */
  sweep?(): Promise<void>
  /** Stops background work and waits for running tasks. */
  close(): Promise<void>
}
