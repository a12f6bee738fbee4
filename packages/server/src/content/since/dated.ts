/**
 * A queued request may not say what it replaces: a PUT overwrites whatever is there, and a caller can write without
 * having read. Such a request applies to the version that the document had when the request was made, as if it had been
 * sent at once. Later edits of others are concurrent with it.
 */
import { isMigration, isSnapshot, openChange } from '@joinery/core'
import type { DocumentHead, LogEntry, Store } from '@joinery/sync'
import { authorOf, branchOf, documentAttributes, loggedOperation } from '../../documents/attributes.ts'

const PAGE_ENTRIES = 1_000

export interface Dated {
  readonly madeAtMs: number
  readonly nowMs: number
  /** The author has seen this version, whatever the clocks say. */
  readonly seen: number
}

/** Returns the last version stored before a request was made, or else the oldest that can be loaded. */
export async function versionWhenMade(store: Store, head: DocumentHead, dated: Dated): Promise<number> {
  const isLater = async (version: number): Promise<boolean> => {
    const [entry] = await store.log(head.key, { after: version - 1, limit: 1 })
    const storedMs = entry?.version === version ? Date.parse(authorOf(entry).time) : 0
    // A time in the future comes from a clock that has since been corrected.
    return dated.madeAtMs < storedMs && storedMs <= dated.nowMs
  }
  let [low, high] = [Math.max(dated.seen, oldestLoadable(head)), head.version]
  if (low >= high || !(await isLater(high))) return head.version
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2)
    if (await isLater(middle)) high = middle
    else low = middle
  }
  // A copy from before a migration would get the fields that it has replaced.
  for await (const { change, version } of entriesAfter(store, head, low)) {
    if (!isSnapshot(change) && isMigration(openChange(change))) low = version
  }
  return low
}

/** A compacted log can only be replayed on the snapshot, which may be later than its first entry. */
export function oldestLoadable(head: DocumentHead): number {
  const { base } = documentAttributes(head)
  return head.compactedVersion > base ? head.snapshotVersion : base
}

export interface OtherPuts {
  /** The version of the last one that was made before the request, or else the version at which the search began. */
  readonly earlier: number
  readonly hasLater: boolean
}

/** Finds the PUTs of others after a version. Two whole documents do not merge: the later replaces the other. */
export async function otherPuts(
  store: Store,
  head: DocumentHead,
  { after, branch, madeAtMs }: { readonly after: number; readonly branch: string; readonly madeAtMs: number },
): Promise<OtherPuts> {
  let earlier = after
  for await (const entry of entriesAfter(store, head, after)) {
    if (!isPut(entry) || branchOf(entry) === branch) continue
    if (openChange(entry.change).header.timeMicros > madeAtMs * 1000) return { earlier, hasLater: true }
    earlier = entry.version
  }
  return { earlier, hasLater: false }
}

async function* entriesAfter(store: Store, { key, version }: DocumentHead, after: number): AsyncGenerator<LogEntry> {
  for (let read = after; read < version; read += PAGE_ENTRIES) {
    yield* await store.log(key, { after: read, limit: Math.min(PAGE_ENTRIES, version - read) })
  }
}

/** Tests a substring first, so that few entries are parsed. */
const isPut = (entry: LogEntry): boolean =>
  entry.attributes.includes('"type":"put"') && loggedOperation(entry).op.type === 'put'
