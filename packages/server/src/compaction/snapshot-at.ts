/** Builds the snapshot for a compaction, on whichever thread calls it. */
import { HybridClock } from '@joinery/core'
import type { DocumentHead, Store, StoredSnapshot } from '@joinery/sync'
import { compactionPageEntriesMax } from '../documents/limits.ts'
import { PastLoader } from '../documents/loaded-document.ts'
import { writeSnapshotAttributes } from '../documents/snapshot-attributes.ts'
import { yieldToEventLoop } from '../documents/yield-to-event-loop.ts'
import type { Pause } from './pacing.ts'

export interface SnapshotJob {
  readonly head: DocumentHead
  /** The snapshot that is currently stored. */
  readonly stored: StoredSnapshot | undefined
  readonly version: number
}

/** The assumed size of one change, based on a small edit such as adding a map key. */
const CHANGE_BYTES = 64
const PAGES_PER_LOG = 16
const LONG_PAGE_ENTRIES = 1000

const changeCount = ({ head, stored, version }: SnapshotJob): number =>
  version - (stored?.version ?? head.compactedVersion)

/** Estimates the size of the stored snapshot and the changes that a job adds to it. */
export const inputBytes = (job: SnapshotJob): number =>
  (job.stored?.bytes.length ?? 0) + CHANGE_BYTES * changeCount(job)

/** Returns how many entries to read per event loop turn. Long logs get larger pages, to keep up with writes. */
export function pageLength(entries: number): number {
  return Math.min(LONG_PAGE_ENTRIES, Math.max(compactionPageEntriesMax, Math.ceil(entries / PAGES_PER_LOG)))
}

/** Builds the snapshot at `job.version`. Resolves to undefined if that version can no longer be rebuilt. */
export async function snapshotAt(
  job: SnapshotJob,
  log: Store['log'],
  pause: Pause = yieldToEventLoop,
): Promise<StoredSnapshot | undefined> {
  const { head, stored, version } = job
  const page = pageLength(changeCount(job))
  const loader = new PastLoader({ log, snapshot: async () => stored }, new HybridClock(Date.now), page)
  const past = await loader.at(head, version)
  if (past?.doc === undefined) return undefined
  // Pause between steps, because each takes milliseconds for a large document.
  await pause()
  const attributes = writeSnapshotAttributes(past.doc, past.arrivals)
  await pause()
  const bytes = past.doc.snapshot()
  await pause()
  return { version, incarnation: head.incarnation, bytes, attributes }
}

/** Runs `snapshotAt`, possibly in another thread. */
export interface SnapshotBuilder {
  readonly build: typeof snapshotAt
  stop?(): Promise<void>
}
