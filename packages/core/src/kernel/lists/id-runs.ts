import * as $ from '../members.ts'
import { formatElementId } from './element-id.ts'
import type { ElementIds } from './element-ids.ts'

/** Ids with consecutive counters. */
export type IdRun = readonly [first: string, size: number]

/** Returns the ids of a range of elements, by default of all, as runs. O(runs), or O(count) if the list has moves. */
export function idRuns(list: ElementIds, position = 0, count: number = list.length - position): IdRun[] {
  list[$.checkRange](position, count)
  const runs: [first: string, count: number][] = []
  let next = -1
  for (let at = position; at < position + count;) {
    const element = list[$.dotAt](at)
    const size = list[$.runSizeAt](at, position + count)
    if (element === next) (runs.at(-1) as [string, number])[1] += size
    else runs.push([formatElementId(list[$.place].site, element), size])
    next = element + size
    at += size
  }
  return runs
}
