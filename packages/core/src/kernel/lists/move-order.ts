/**
 * Sorts runs with moves so that they can be merged in one pass: a move target follows its parent and its element.
 * Retrying until no run is waiting would be quadratic in the number of moves.
 */
import { dotCounter } from '../../causality/dot.ts'
import type { Moves } from './moves.ts'
import { orderRuns, type Placed } from './run-order.ts'
import { firstDot, sliceRun } from './runs.ts'

/** Returns the runs in dependency order, with each move target split into its own run. O(n log n). */
export function arrangeMoves<R extends Placed>(runs: readonly R[], moves: Moves): readonly R[] {
  const parts = runs.flatMap((entry) => split(entry, moves))
  const { ordered, circular } = orderRuns(parts, (run) => moves.at(firstDot(run))?.element)
  // Runs in a dependency cycle are never applied, so their order does not matter.
  return [...ordered, ...circular]
}

function split<R extends Placed>(entry: R, moves: Moves): R[] {
  const { run } = entry
  const slots = moves.slotsIn(run.actor, run.counter, run.count)
  if (slots.length === 0) return [entry]
  const parts: R[] = []
  let at = 0
  const part = (to: number): void => {
    if (to > at) parts.push({ ...entry, run: sliceRun(run, at, to) })
    at = Math.max(at, to)
  }
  for (const slot of slots) {
    part(dotCounter(slot) - run.counter)
    part(dotCounter(slot) - run.counter + 1)
  }
  part(run.count)
  return parts
}
