/** The visible elements of a list or text, as runs of consecutive ids. */
import { packDot } from '../../causality/dot.ts'
import * as $ from '../members.ts'
import { formatElementId } from './element-id.ts'
import type { ElementIds } from './element-ids.ts'

/** Ids with consecutive counters. */
export type IdRun = readonly [first: string, size: number]

/** Counts the elements from a position to `end` that have consecutive ids. A moved element is a run of its own. */
export function runSizeAt(list: ElementIds, at: number, end: number): number {
  const count = Math.min(list[$.sequence].stretchAt(at), end - at)
  if (!list[$.hasMoves]) return count
  const { actor, counter } = list[$.sequence].idAt(at)
  const first = packDot(actor, counter)
  let size = 0
  while (size < count && list[$.elementOf](first + size) === first + size) size += 1
  return size || 1
}

/** Returns the ids of a range of elements, by default of all, as runs. O(runs), or O(count) if the list has moves. */
export function idRuns(list: ElementIds, position = 0, count: number = list.length - position): IdRun[] {
  list[$.checkRange](position, count)
  const runs: [first: string, count: number][] = []
  let next = -1
  for (let at = position; at < position + count;) {
    const element = list[$.dotAt](at)
    const size = runSizeAt(list, at, position + count)
    if (element === next) (runs.at(-1) as [string, number])[1] += size
    else runs.push([formatElementId(list[$.place].site, element), size])
    next = element + size
    at += size
  }
  return runs
}
