/** Builds the snapshot for a compaction, on whichever thread calls it. */
import { HybridClock } from '@joinery/core'
import type { DocumentHead, Store, StoredSnapshot } from '@joinery/sync'
import { compactionPageEntriesMax } from '../documents/limits.ts'
import { PastLoader } from '../documents/loaded-document.ts'
import { writeSnapshotAttributes } from '../documents/snapshot-attributes.ts'
import { yieldToEventLoop } from '../documents/yield-to-event-loop.ts'

export interface SnapshotJob {
  readonly head: DocumentHead
  /** The snapshot that is currently stored. */
  readonly stored: StoredSnapshot | undefined
  readonly version: number
  /** An erased user or device that must not appear in the new snapshot. */
  readonly erased: string | undefined
}

/** Builds the snapshot at `job.version`. Resolves to undefined if that version can no longer be rebuilt. */
export async function snapshotAt(job: SnapshotJob, log: Store['log']): Promise<StoredSnapshot | undefined> {
  const { head, stored, version, erased } = job
  const inPages: Store['log'] = (key, { after, limit }) =>
    log(key, { after, limit: Math.min(limit, compactionPageEntriesMax) })
  const loader = new PastLoader({ log: inPages, snapshot: async () => stored }, new HybridClock(Date.now))
  const past = await loader.at(head, version)
  if (past?.doc === undefined) return undefined
  if (erased !== undefined) past.arrivals.forget(erased)
  // Yield to the event loop between steps, because each takes milliseconds for a large document.
  await yieldToEventLoop()
  const attributes = writeSnapshotAttributes(past.doc, past.arrivals)
  await yieldToEventLoop()
  const bytes = past.doc.snapshot()
  await yieldToEventLoop()
  return { version, incarnation: head.incarnation, bytes, attributes }
}

/** Runs `snapshotAt`, possibly in another thread. */
export interface SnapshotBuilder {
  readonly build: typeof snapshotAt
  stop?(): Promise<void>
}
