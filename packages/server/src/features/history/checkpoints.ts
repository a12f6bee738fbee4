/** Creates checkpoints from the log entries that a compaction is about to remove, and thins out stored ones. */
import { type DocumentHead, readLog, type Store, type StoredSnapshot } from '@joinery/sync'
import { pageLength } from '../../compaction/snapshot-at.ts'
import { documentAttributes } from '../../documents/attributes.ts'
import type { Cut } from '../../documents/kept-versions.ts'
import { yieldToEventLoop } from '../../documents/yield-to-event-loop.ts'
import type { HistoryLimits } from './limits.ts'
import { isLost } from './lost-versions.ts'
import { originOf } from './origin.ts'
import { isExported, isUnnamed, type Slot, type Slots, slotsOf } from './slots.ts'
import { type Checkpoint, hasAuthor, isExpired, isSamePeriod, MINUTE_MS, thin } from './thinning.ts'
import type { VersionAuthor } from './version-types.ts'

export interface CheckpointOptions {
  readonly store: Store
  readonly slots: Slots
  readonly limits: HistoryLimits
  readonly nowMs: () => number
  /** Returns whether a tenant has room for `bytes` more bytes of checkpoints. */
  readonly hasRoom: (tenant: string, bytes: number) => Promise<boolean>
}

/** Returns false if no new checkpoint was needed. Throws `STORE_CONFLICT` if it races with another server. */
export async function takeCheckpoints(options: CheckpointOptions, cut: Cut): Promise<boolean> {
  const { slots, limits, nowMs, hasRoom } = options
  const { head } = cut
  const stored = slotsOf(await slots.read(head.key), head)
    .filter(isUnnamed)
    .filter((slot) => !isExported(slot))
    .map(({ kept }) => kept)
    .filter((kept) => !isLost(kept))
    .sort((a, b) => a.version - b.version)
  const newest = stored.at(-1)
  const candidates = await candidatesOf(cut, newest?.version ?? 0)
  if (newest !== undefined && candidates.every((candidate) => addsNothing(candidate, newest))) return false
  const wanted = thin([...stored, ...candidates], nowMs(), limits)
  let snapshot: StoredSnapshot | undefined
  for (const checkpoint of wanted.filter(({ version }) => version > (newest?.version ?? 0))) {
    const { version } = checkpoint
    snapshot = version === cut.snapshot.version ? cut.snapshot : await cut.snapshotAt(version, snapshot)
    // Another server has compacted the log, and has taken the checkpoints.
    if (snapshot === undefined) break
    const { bytes } = snapshot
    if (!(await hasRoom(head.key.tenant, bytes.length))) break
    await slots.add(await slots.read(head.key), head, { ...checkpoint, bytes: bytes.length }, bytes)
  }
  return true
}

/**
 * Whether a checkpoint is redundant: it falls in the same minute as `newest` and adds no author. This is common,
 * because a busy document is compacted every few seconds.
 */
function addsNothing({ untilMs, authors }: Checkpoint, newest: Checkpoint): boolean {
  return isSamePeriod(newest.atMs, untilMs, MINUTE_MS) && authors.every((author) => hasAuthor(newest.authors, author))
}

/** Returns the last version of each minute, plus the last version being compacted. Sizes are estimates. */
async function candidatesOf(cut: Cut, after: number): Promise<Checkpoint[]> {
  const { head, keepAfter, snapshot } = cut
  const candidates: Checkpoint[] = []
  const begin = Math.max(after, head.compactedVersion, documentAttributes(head).base)
  let last: { readonly version: number; readonly atMs: number } | undefined
  let authors: VersionAuthor[] = []
  const page = pageLength(keepAfter - begin)
  for (let from = begin; from <= keepAfter; from += page) {
    const upTo = Math.min(keepAfter + 1, from + page)
    const log = await readLog(cut, head, { after: from, upTo })
    // Another server has already compacted the log.
    if (log === undefined) return []
    for (const entry of log) {
      const { author, atMs } = originOf(entry)
      if (last !== undefined && (last.version === keepAfter || !isSamePeriod(last.atMs, atMs, MINUTE_MS))) {
        candidates.push({ ...last, untilMs: atMs, bytes: snapshot.bytes.length, authors })
        authors = []
      }
      if (!hasAuthor(authors, author)) authors.push(author)
      last = { version: entry.version, atMs }
    }
    await yieldToEventLoop()
  }
  return candidates
}

/** Removes the unnamed versions that are no longer wanted. Throws `STORE_CONFLICT`. */
export async function thinStored(
  { slots, limits, nowMs }: CheckpointOptions,
  owner: DocumentHead,
  stored: readonly Slot<Checkpoint>[],
): Promise<void> {
  const all = stored.filter((slot) => !isExported(slot)).map((slot) => ({ ...slot.kept, slot }))
  // Checkpoints of versions lost from the log are thinned separately, because current checkpoints cannot replace them.
  const wanted = [all.filter(isLost), all.filter((kept) => !isLost(kept))].flatMap((some) =>
    thin(some, nowMs(), limits),
  )
  for (const { slot, ...kept } of wanted) {
    if (kept.authors.some((author) => !hasAuthor(slot.kept.authors, author))) await slots.describe(slot, kept)
  }
  const staying = new Set(wanted.map(({ slot }) => slot))
  for (const slot of stored) {
    if (isExported(slot) ? isExpired(slot.kept, nowMs(), limits) : !staying.has(slot)) {
      await slots.clear(owner.key, slot.head)
    }
  }
}
