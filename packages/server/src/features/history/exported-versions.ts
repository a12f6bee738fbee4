/** Keeps the versions from which editable exports were made. `Keeper` removes them when they expire. */
import type { DocumentHead, DocumentKey } from '@joinery/sync'
import { VersionError } from '../../version-errors.ts'
import type { Keeper } from './keeper.ts'
import { exportLimits } from './limits.ts'
import { renumber } from './lost-versions.ts'
import { isExported, slotsOf } from './slots.ts'
import { bytesOf, DAY_MS, type Exported } from './thinning.ts'
import { type ContentSources, versionContent } from './version-content.ts'

/** A state that an export has read. */
export interface ExportedState extends DocumentKey {
  readonly incarnation: string
  readonly version: number
}

/** Whether a version is kept. `reason` is ASCII without any input of the caller, so it can go into a header. */
export type Keeping =
  { readonly status: 'kept'; readonly untilMs: number } | { readonly status: 'not-kept'; readonly reason: string }

export const notKept = (reason: string): Keeping => ({ status: 'not-kept', reason })

/** Checks no permissions. Throws the errors of the store. */
export async function keepExported(
  keeper: Keeper,
  loader: ContentSources['loader'],
  { tenant, id, incarnation, version }: ExportedState,
): Promise<Keeping> {
  const { store, takesCheckpoints } = keeper.options
  if (!takesCheckpoints) return notKept('the server is configured to keep no history')
  const key = { tenant, id }
  return keeper.writing(key, async () => {
    // Expired versions must not count towards the limit.
    await keeper.prune(key)
    const head = await store.head(key)
    if (head?.deleted !== false || head.incarnation !== incarnation) return notKept('the document was deleted')
    try {
      const keeping = await keep(keeper, loader, head, version)
      // A concurrent deletion of the document may have missed the new slot.
      await keeper.prune(key)
      return keeping
    } catch (error) {
      if (!(error instanceof VersionError)) throw error
      return notKept('it was compacted during the export')
    }
  })
}

async function keep(
  { options }: Keeper,
  loader: ContentSources['loader'],
  head: DocumentHead,
  version: number,
): Promise<Keeping> {
  const { slots, limits, nowMs, hasRoom } = options
  // Rounded up, so that polling an unchanged document writes once a day.
  const untilMs = Math.ceil(nowMs() / DAY_MS) * DAY_MS
  const kept: Keeping = { status: 'kept', untilMs: untilMs + limits.checkpointKeptMs }
  const shelf = await renumber(options, head)
  const all = slotsOf(shelf, head)
  const same = all.filter((slot) => slot.kept.version === version)
  const existing = same.find(isExported)
  if (existing !== undefined) {
    if (existing.kept.untilMs < untilMs) await slots.describe(existing, { ...existing.kept, untilMs })
    return kept
  }
  const others = all.filter(isExported).map((slot) => slot.kept)
  const { exportedVersionsMax, exportedBytesMax } = exportLimits
  if (others.length >= exportedVersionsMax) {
    return notKept(`exports already keep ${exportedVersionsMax} versions of the document`)
  }
  const { snapshot, atMs = nowMs() } = await versionContent({ ...options, loader }, head, version, same[0])
  const bytes = snapshot.length
  if (bytesOf(others) + bytes > exportedBytesMax) {
    return notKept(`exports can keep at most ${exportedBytesMax} bytes per document`)
  }
  if (!(await hasRoom(head.key.tenant, bytes))) return notKept('the tenant would use more than half of its storage')
  const exported: Exported = { version, atMs, untilMs, bytes, authors: [], exported: true }
  await slots.add(shelf, head, exported, snapshot)
  return kept
}
