/** The deletion counts of list elements and text units. They form a lattice: see docs/protocol/format-3.md. */
import type { Item } from '../kernel/lists/items.ts'
import type { Range } from '../kernel/lists/undoable.ts'

export interface Mark {
  /** By actor: odd while that actor's deletion is in force, even once it has been cancelled. */
  readonly counts: ReadonlyMap<number, number>
  /** The time of the latest change that carried the content, or 0 if the content is not kept. */
  readonly seconds: number
}

export type Content = string | readonly Item[]

export type { Range }

export interface MarkedRun extends Range {
  readonly mark: Mark
  readonly content: Content | undefined
  /** A dot of the change that last showed the ids again. It is not part of the replicated state. */
  readonly shownBy?: number | undefined
}

/** Elements that are adjacent in the document, and all shown or all hidden. */
export interface ElementRun extends Range {
  readonly isShown: boolean
}

export const endOf = ({ first, count }: Range): number => first + count

/** The mark of ids that were deleted permanently. It beats every other mark, and a purge. */
export const ERASED: Mark = { counts: new Map(), seconds: 0 }

export const isErased = (mark: Mark | undefined): boolean => mark?.counts.size === 0

/** Takes the place of an actor in the count that a value's expiry raises for its content. All purgers share it. */
export const EXPIRY = -1

/** Whether ids are hidden by the expiry of the value around them. Their content is then dropped. */
export const isExpired = (mark: Mark | undefined): boolean => (mark?.counts.get(EXPIRY) ?? 0) % 2 === 1

let latest: Mark = ERASED
let latestActor = -1

/** The mark of ids that one actor has deleted once. Successive deletions share it, so they compare quickly. */
export function deletedOnce(actor: number): Mark {
  if (actor !== latestActor) latest = { counts: new Map([[actor, 1]]), seconds: 0 }
  latestActor = actor
  return latest
}

/** Converts the time of a change, avoiding 0. */
export const secondsOf = (micros: number): number => Math.max(1, Math.floor(micros / 1e6))

export function hides({ counts }: Mark): boolean {
  for (const count of counts.values()) if (count % 2 === 1) return true
  return counts.size === 0
}

export function isSameMark(a: Mark, b: Mark): boolean {
  if (a === b) return true
  if (a.seconds !== b.seconds || a.counts.size !== b.counts.size) return false
  for (const [actor, count] of a.counts) if (b.counts.get(actor) !== count) return false
  return true
}

/** Merges two runs with the same ids. */
export function joinRuns(known: MarkedRun, added: MarkedRun): MarkedRun {
  if (isErased(known.mark)) return known
  if (isErased(added.mark)) return added
  const counts = new Map(known.mark.counts)
  for (const [actor, count] of added.mark.counts) counts.set(actor, Math.max(count, counts.get(actor) ?? 0))
  const mark = { counts, seconds: Math.max(known.mark.seconds, added.mark.seconds) }
  const content = isExpired(mark) ? undefined : (known.content ?? added.content)
  return { ...known, mark, content, shownBy: added.shownBy ?? known.shownBy }
}

/** Returns the part of a run that lies within a range, which must overlap it. */
export function clip(run: MarkedRun, range: Range): MarkedRun {
  const first = Math.max(run.first, range.first)
  const count = Math.min(endOf(run), endOf(range)) - first
  if (count === run.count) return run
  const content = run.content?.slice(first - run.first, first - run.first + count)
  return { first, count, mark: run.mark, content, shownBy: run.shownBy }
}
