/** Decides which checkpoints to keep. Older checkpoints are kept at wider intervals. */

import type { HistoryLimits } from './limits.ts'
import type { VersionAuthor } from './version-types.ts'

export interface Checkpoint {
  readonly version: number
  /** When the version was stored. */
  readonly atMs: number
  /** When the next version was stored. */
  readonly untilMs: number
  readonly bytes: number
  readonly authors: readonly VersionAuthor[]
}

export const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
export const DAY_MS: number = 24 * HOUR_MS

export interface Named extends Pick<Checkpoint, 'version' | 'atMs' | 'bytes'> {
  readonly name: string
  readonly namedAtMs: number
  readonly namedBy?: VersionAuthor | undefined
}

/** The version of an editable export. `untilMs` is the end of the day of its last export. */
export interface Exported extends Checkpoint {
  readonly exported: true
}

export type Kept = Checkpoint | Named | Exported

export const isExpired = ({ untilMs }: Checkpoint, nowMs: number, limits: HistoryLimits): boolean =>
  nowMs - untilMs >= limits.checkpointKeptMs

/** Returns the checkpoint spacing for an age. Each spacing divides the next, so repeated thinning is consistent. */
function periodAt(ageMs: number): number {
  if (ageMs < 15 * MINUTE_MS) return MINUTE_MS
  if (ageMs < 3 * HOUR_MS) return 10 * MINUTE_MS
  return ageMs < 2 * DAY_MS ? HOUR_MS : DAY_MS
}

export function isSamePeriod(oneMs: number, otherMs: number, periodMs: number): boolean {
  return Math.floor(oneMs / periodMs) === Math.floor(otherMs / periodMs)
}

export function hasAuthor(authors: readonly VersionAuthor[], { who, node }: VersionAuthor): boolean {
  return authors.some((author) => author.who === who && author.node === node)
}

/**
 * Returns the checkpoints to keep, oldest first. Each inherits the authors of those dropped directly before it. Expiry
 * is measured from the next edit, so a state that was current for a year does not expire on the first change.
 */
export function thin<C extends Checkpoint>(checkpoints: readonly C[], nowMs: number, limits: HistoryLimits): C[] {
  const recent = checkpoints.filter((checkpoint) => !isExpired(checkpoint, nowMs, limits))
  recent.sort((a, b) => a.version - b.version)
  const kept = recent.filter(({ atMs }, i) => {
    const next = recent[i + 1]
    return next === undefined || !isSamePeriod(atMs, next.atMs, periodAt(nowMs - atMs))
  })
  while (kept.length > limits.checkpointsMax || bytesOf(kept) > limits.checkpointBytesMax) {
    kept.splice(leastUseful(kept, nowMs), 1)
  }
  return withDroppedAuthors(recent, new Set(kept), limits.checkpointAuthorsMax)
}

export const bytesOf = (all: readonly { readonly bytes: number }[]): number =>
  all.reduce((sum, { bytes }) => sum + bytes, 0)

/** Returns the index of the checkpoint whose removal leaves the smallest gap relative to its age. Skips the oldest. */
function leastUseful(kept: readonly Checkpoint[], nowMs: number): number {
  let [index, least] = [kept.length - 1, Number.POSITIVE_INFINITY]
  for (const [i, { untilMs }] of kept.entries()) {
    const [before, after] = [kept[i - 1], kept[i + 1]]
    if (before === undefined || after === undefined) continue
    const gap = (after.atMs - before.atMs) / Math.max(MINUTE_MS, nowMs - untilMs)
    if (gap < least) [index, least] = [i, gap]
  }
  return index
}

function withDroppedAuthors<C extends Checkpoint>(all: readonly C[], kept: ReadonlySet<C>, authorsMax: number): C[] {
  const result: C[] = []
  let authors: VersionAuthor[] = []
  for (const checkpoint of all) {
    for (const author of checkpoint.authors) {
      if (authors.length < authorsMax && !hasAuthor(authors, author)) authors.push(author)
    }
    if (!kept.has(checkpoint)) continue
    result.push({ ...checkpoint, authors })
    authors = []
  }
  return result
}
