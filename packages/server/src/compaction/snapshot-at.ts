/** Builds the snapshot of a compaction, on whichever thread calls it. */
import { HybridClock } from '@joinery/core'
import type { DocumentHead, Store, StoredSnapshot } from '@joinery/sync'
import { compactionPageEntriesMax } from '../documents/limits.ts'
import { PastLoader } from '../documents/loaded-document.ts'
import { othersTurn } from '../documents/others-turn.ts'
import { writeSnapshotAttributes } from '../documents/snapshot-attributes.ts'

export interface SnapshotJob {
  readonly head: DocumentHead
  /** The snapshot that the store has now. */
  readonly stored: StoredSnapshot | undefined
  readonly version: number
  /** A subject that the new snapshot must not name. */
  readonly erased: string | undefined
}

/** Resolves to undefined if the log no longer leads to the version. */
export async function snapshotAt(job: SnapshotJob, log: Store['log']): Promise<StoredSnapshot | undefined> {
  const { head, stored, version, erased } = job
  const inPages: Store['log'] = (key, { after, limit }) =>
    log(key, { after, limit: Math.min(limit, compactionPageEntriesMax) })
  const loader = new PastLoader({ log: inPages, snapshot: async () => stored }, new HybridClock(Date.now))
  const past = await loader.at(head, version)
  if (past?.doc === undefined) return undefined
  if (erased !== undefined) past.arrivals.forget(erased)
  // Each takes milliseconds where the document is large.
  await othersTurn()
  const attributes = writeSnapshotAttributes(past.doc, past.arrivals)
  await othersTurn()
  const bytes = past.doc.snapshot()
  await othersTurn()
  return { version, incarnation: head.incarnation, bytes, attributes }
}
