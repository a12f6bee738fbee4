/**
 * Converts between marked runs and the rows of a state. A row marks only those of its ids whose visibility agrees with
 * its mark. One row therefore covers all that a single author has deleted in a text.
 */
import { dotActor } from '../causality/dot.ts'
import type { Encoder } from '../kernel/codec.ts'
import { dotOrder } from '../kernel/dots.ts'
import { elementsIn, indexOf, type Order } from './elements.ts'
import { type Content, clip, endOf, hides, isSameMark, type MarkedRun, type Range } from './marks.ts'
import { PACKED_ROWS_MIN } from './packed-rows.ts'

/** Returns the canonical rows: sorted, and each as long as possible. `runs` must ascend. */
export function toRows(out: Encoder, order: Order, runs: readonly MarkedRun[]): MarkedRun[] {
  const { idCount, length } = order.sequence
  // Usually every hidden id has a mark, and the gaps between runs need no inspection.
  const hasPurged =
    runs.reduce((sum, run) => sum + (run.mark.seconds === 0 || hides(run.mark) ? run.count : 0), length) < idCount
  const isShown = (gap: Range): boolean => !hasPurged || elementsIn(order, gap).every((run) => run.isShown)
  const continues = (former: MarkedRun, run: MarkedRun): boolean => {
    if (dotActor(former.first) !== dotActor(run.first) || !isSameMark(former.mark, run.mark)) return false
    const gap = { first: endOf(former), count: run.first - endOf(former) }
    if (gap.count === 0 || run.mark.seconds > 0) return gap.count === 0
    return isShown(gap)
  }
  const groups: MarkedRun[][] = []
  for (const run of runs) {
    const group = groups.at(-1)
    if (group && continues(group.at(-1) as MarkedRun, run)) group.push(run)
    else groups.push([run])
  }
  const compare = dotOrder(out)
  const rows = groups.map(rowOf).sort((a, b) => compare(a.first, b.first))
  return rows.length < PACKED_ROWS_MIN ? rows : rows.map((row, i) => extended(row, rows[i + 1], isShown))
}

/** Extends a row over the shown ids before the next one, which can then be packed. */
function extended(row: MarkedRun, next: MarkedRun | undefined, isShown: (gap: Range) => boolean): MarkedRun {
  if (row.mark.seconds > 0 || !next || dotActor(next.first) !== dotActor(row.first)) return row
  const gap = { first: endOf(row), count: next.first - endOf(row) }
  return gap.count > 0 && isShown(gap) ? { ...row, count: row.count + gap.count } : row
}

function rowOf(group: readonly MarkedRun[]): MarkedRun {
  const { first, mark, content } = group[0] as MarkedRun
  const parts = content && group.flatMap((run) => run.content as Content)
  const count = endOf(group.at(-1) as MarkedRun) - first
  return { first, count, mark, content: typeof content === 'string' ? (parts as string[]).join('') : parts }
}

/** Returns the ids that rows mark. */
export function markedRuns(order: Order, rows: readonly MarkedRun[]): MarkedRun[] {
  return rows.flatMap((row) => {
    const isHidden = hides(row.mark)
    return elementsIn(order, row)
      .filter(({ isShown }) => isShown !== isHidden)
      .map((elements) => clip(row, elements))
  })
}

/** @param shown the content of the state's body. */
export function fromRows(order: Order, rows: readonly MarkedRun[], shown: Content): MarkedRun[] {
  return markedRuns(order, rows).map((run) => {
    if (hides(run.mark)) return run
    const index = indexOf(order, run.first)
    return { ...run, content: shown.slice(index, index + run.count) }
  })
}
