/** Reads a document's edit history, newest first. */
import type { Patch } from '@joinery/core'
import { joinPatches } from '@joinery/core/internal/summary'
import { type DocumentHead, type LogEntry, readLog, type Store } from '@joinery/sync'
import type { StoredReading } from '../../api/read-stored.ts'
import { documentAttributes, stateOf } from '../../documents/attributes.ts'
import { yieldToEventLoop } from '../../documents/yield-to-event-loop.ts'
import { type EntryGroup, groupEntries, idsOf } from './entries.ts'
import type { HistoryAnswer, HistoryEntry, HistoryQuery } from './types.ts'

/** The initial and maximum number of versions read per page. An entry is split only if it exceeds the maximum. */
const [VERSIONS_STEP, VERSIONS_MAX] = [1_000, 10_000]
/** The maximum size of the changes on a page. A page with a single entry may exceed it. */
const BYTES_MAX = 1_048_576

/** Reads one page of history. Returns undefined if the log was compacted concurrently. */
export async function readPage(
  { store, loader }: StoredReading,
  head: DocumentHead,
  { before = head.version + 1, limit, ids = false, together = false }: HistoryQuery,
): Promise<HistoryAnswer | undefined> {
  const { base, type } = documentAttributes(head)
  const oldest = Math.max(head.compactedVersion, base)
  const upTo = Math.min(before - 1, head.version)
  const state = stateOf(head, store.identity.storeId)
  if (upTo <= oldest) return { ...state, entries: [] }
  const groups = await readGroups(store, head, { oldest, upTo, limit, together })
  if (groups === undefined) return undefined
  const from = (groups[0]?.log[0]?.version as number) - 1
  const past = await loader.at(head, from)
  if (past?.doc === undefined) return undefined
  const { doc } = past
  let patches: Patch[] = []
  // A single-type document stores its value in one field, so omit that field from paths.
  const skipped = type === 'doc' ? 0 : 1
  doc.subscribe((event) => {
    for (const patch of event.patches) patches.push({ ...patch, path: patch.path.slice(skipped) })
  })
  const entries = groups.map(({ log: changes, shown }): HistoryEntry => {
    patches = []
    for (const { change } of changes) doc.apply(change)
    return { ...shown, patches: joinPatches(patches), ...(ids && { ids: idsOf(changes) }) }
  })
  // Hide log entries that do not change the content, such as grants and invitations.
  const visible = entries.filter((entry) => entry.patches.length > 0 || entry.message !== undefined)
  return { ...state, entries: visible.reverse(), ...(from > oldest && { next: from + 1 }) }
}

interface Range {
  readonly oldest: number
  readonly upTo: number
  readonly limit: number
  readonly together: boolean
}

/** Reads backwards until the page is full and its oldest group complete. Returns undefined if the log was compacted. */
async function readGroups(store: Store, head: DocumentHead, range: Range): Promise<readonly EntryGroup[] | undefined> {
  const { upTo, limit, together } = range
  const oldest = Math.max(range.oldest, upTo - VERSIONS_MAX)
  let log: readonly LogEntry[] = []
  for (let end = upTo, step = VERSIONS_STEP; ; step = log.length) {
    const after = Math.max(oldest, end - step)
    const older = await readLog(store, head, { after, upTo: end })
    if (older === undefined) return undefined
    log = [...older, ...log]
    const groups = groupEntries(log, together)
    const page = pageOf(groups, limit)
    const bytes = page.reduce((sum, group) => sum + group.bytes, 0)
    if (after === oldest || page.length < groups.length || bytes > BYTES_MAX) return page
    end = after
    await yieldToEventLoop()
  }
}

/** Returns as many of the newest groups as fit on a page. */
function pageOf(groups: readonly EntryGroup[], limit: number): readonly EntryGroup[] {
  let [from, bytes] = [groups.length, 0]
  while (from > 0 && groups.length - from < limit) {
    bytes += (groups[from - 1] as EntryGroup).bytes
    if (bytes > BYTES_MAX && from < groups.length) break
    from -= 1
  }
  return groups.slice(from)
}
