/**
 * Sorts runs so that each follows its parent. A full state yields them in document order, left children first; buffered
 * runs are unordered. Retrying in rounds instead would take quadratic time for a list built by prepending.
 */
import { packDot } from '../../causality/dot.ts'
import { firstWhere, pushTo } from '../../lists.ts'
import { firstDot, type Ids, type Run, sliceRun } from './runs.ts'

export interface Placed {
  readonly run: Run
}

export interface RunOrder<R> {
  /** The runs in dependency order. Dependencies outside the input are ignored. */
  readonly ordered: readonly R[]
  /** Runs that are part of a dependency cycle or depend on one. */
  readonly circular: readonly R[]
}

/** Sorts runs by actor, then counter; stable. */
function byId<R extends Placed>(runs: readonly R[]): R[] {
  return [...runs].sort((a, b) => firstDot(a.run) - firstDot(b.run))
}

/** Returns the number of ids at the start of a run that are also in the run `before`. */
function overlap(before: Ids, { actor, counter, count }: Ids): number {
  return before.actor === actor ? Math.max(0, Math.min(count, before.counter + before.count - counter)) : 0
}

/** Removes duplicate ids from runs. Calls `onDeleted` for ids that are visible in one run and deleted in another. */
export function withoutDuplicates<R extends Placed>(runs: readonly R[], onDeleted: (run: Run) => void): R[] {
  const kept: R[] = []
  let before: Run | undefined
  for (const entry of byId(runs)) {
    const { run } = entry
    const twice = before ? overlap(before, run) : 0
    if (twice > 0 && run.deleted && before?.deleted === false) onDeleted(sliceRun(run, 0, twice))
    if (twice === run.count) continue
    const rest = sliceRun(run, twice, run.count)
    kept.push(rest === run ? entry : { ...entry, run: rest })
    before = rest
  }
  return kept
}

/**
 * Sorts disjoint runs topologically. O(n log n).
 * @param other returns an id that a run depends on in addition to its parent.
 */
export function orderRuns<R extends Placed>(runs: readonly R[], other?: (run: Run) => number | undefined): RunOrder<R> {
  const sorted = byId(runs)
  if (!other && isOfOneActor(sorted)) return { ordered: sorted, circular: [] }
  const waiting = new Map<number, number[]>()
  const lacking = new Int32Array(sorted.length)
  const need = (i: number, id: number): void => {
    const holder = holderOf(sorted, id)
    if (holder < 0) return
    lacking[i]! += 1
    pushTo(waiting, holder, i)
  }
  for (const [i, { run }] of sorted.entries()) {
    const { parentActor, parentCounter } = run.placement
    if (parentActor >= 0) need(i, packDot(parentActor, parentCounter))
    const id = other?.(run)
    if (id !== undefined) need(i, id)
  }
  const order = [...sorted.keys()].filter((i) => lacking[i] === 0)
  // `order` grows during iteration: a run is appended once all its dependencies are in it.
  for (const i of order) {
    for (const next of waiting.get(i) ?? []) {
      lacking[next]! -= 1
      if (lacking[next] === 0) order.push(next)
    }
  }
  return { ordered: order.map((i) => sorted[i] as R), circular: sorted.filter((_, i) => (lacking[i] as number) > 0) }
}

/** Whether all sorted runs belong to one actor and none depends on a later run. */
function isOfOneActor<R extends Placed>(sorted: readonly R[]): boolean {
  const actor = sorted[0]?.run.actor
  return sorted.every(({ run: { actor: author, counter, placement } }) => {
    return author === actor && (placement.parentActor !== actor || placement.parentCounter < counter)
  })
}

/** Returns the index of the run that contains `id`, or -1 if there is none. */
function holderOf(sorted: readonly Placed[], id: number): number {
  const index = firstWhere(sorted.length, (i) => firstDot((sorted[i] as Placed).run) > id) - 1
  const run = sorted[index]?.run
  return run && id < firstDot(run) + run.count ? index : -1
}
