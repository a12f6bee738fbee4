/** Groups log entries into history entries for display. An author's edits under a minute apart form one entry. */
import { isReservedActor, isSnapshot, openChange } from '@joinery/core'
import { idRangesOf } from '@joinery/core/internal/summary'
import type { LogEntry } from '@joinery/sync'
import { authorOf } from '../../documents/attributes.ts'
import { hasAuthor } from './thinning.ts'
import type { HistoryEntry, IdRange } from './types.ts'
import type { VersionAuthor } from './version-types.ts'

/** Consecutive entries of the log that are shown as one. */
export interface EntryGroup {
  readonly log: readonly LogEntry[]
  readonly bytes: number
  readonly shown: Omit<HistoryEntry, 'patches'>
}

type Shown = EntryGroup['shown']

interface OpenGroup {
  readonly log: LogEntry[]
  bytes: number
  shown: Shown
}

const TOGETHER_MS = 60_000
/** If a device edits twice within this time, other devices' edits in between count as simultaneous. */
const OVERLAP_MS = 5_000
/** The maximum number of groups searched for an earlier edit by the same device. */
const OVERLAPPING_MAX = 50

/**
 * @param log the entries, oldest first.
 * @param together whether to also group edits that different devices made at the same time.
 */
export function groupEntries(log: readonly LogEntry[], together = false): readonly EntryGroup[] {
  const groups: OpenGroup[] = []
  for (const entry of log) {
    const shown = describe(entry)
    const last = groups.at(-1)
    const continued = last !== undefined && belongsTo(last.shown, shown) ? groups.length - 1 : undefined
    const from = continued ?? (together ? overlapOf(groups, shown) : undefined)
    groups.push({ log: [entry], bytes: entry.change.length, shown })
    if (from !== undefined) for (const later of groups.splice(from + 1)) append(groups[from] as OpenGroup, later)
  }
  return groups
}

/** Returns the index of a recent group with an edit by the same device. Groups with a message are never merged. */
function overlapOf(groups: readonly EntryGroup[], next: Shown): number | undefined {
  if (next.message !== undefined) return undefined
  for (let i = groups.length - 1; i >= Math.max(0, groups.length - OVERLAPPING_MAX); i -= 1) {
    const { shown } = groups[i] as EntryGroup
    if (shown.message !== undefined || Date.parse(next.time) - Date.parse(shown.time) >= OVERLAP_MS) break
    if (hasAuthor(authorsOf(shown), next)) return i
  }
  return undefined
}

function append(group: OpenGroup, later: EntryGroup): void {
  for (const entry of later.log) group.log.push(entry)
  group.bytes += later.bytes
  const before = authorsOf(group.shown)
  const authors = [...before, ...authorsOf(later.shown).filter((one) => !hasAuthor(before, one))]
  const changes = group.log.length
  group.shown = { ...later.shown, madeAt: group.shown.madeAt, changes, ...(authors.length > 1 && { authors }) }
}

function authorsOf({ authors, who, node }: Shown): readonly VersionAuthor[] {
  return authors ?? [{ ...(who !== undefined && { who }), node }]
}

function describe(entry: LogEntry): Shown {
  const { author, node, time } = authorOf(entry)
  const { version, change } = entry
  // A snapshot recovered from a client contains changes by many authors, so it has no header.
  const header = isSnapshot(change) ? undefined : openChange(change).header
  const isTimed = header !== undefined && !isReservedActor(header.actor)
  return {
    version,
    changes: 1,
    ...(author !== undefined && { who: author }),
    node,
    madeAt: isTimed ? new Date(header.timeMicros / 1000).toISOString() : time,
    time,
    ...(header?.message !== undefined && { message: header.message }),
  }
}

function belongsTo(before: Shown, { who, node, message, time }: Shown): boolean {
  if (before.who !== who || before.node !== node || before.message !== message) return false
  const ms = Date.parse(time) - Date.parse(before.time)
  // Entries with a message are grouped only if the same request wrote them.
  return message === undefined ? ms < TOGETHER_MS : ms === 0
}

/** Returns the id ranges that the changes used. Recovered snapshots are skipped. */
export function idsOf(log: readonly LogEntry[]): readonly IdRange[] {
  return idRangesOf(log.flatMap(({ change }) => (isSnapshot(change) ? [] : openChange(change).header)))
}
