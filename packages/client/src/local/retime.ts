/** Corrects the times of pending changes that were made under a wrong clock. */
import { isSeedActor, restampChanges } from '@joinery/core'
import type { LocalChange } from './pending-changes.ts'
import { restamped } from './restamp.ts'

export interface Retiming {
  readonly nowMicros: number
  /** The time of the change that they follow. */
  readonly afterMicros: number
  /** By how much their clock was wrong; by default the last of them gets the present time. */
  readonly offsetMicros?: number | undefined
}

/** Gives changes times that are not later than now and keep their order. */
export function retimed(
  changes: readonly LocalChange[],
  { nowMicros, afterMicros, offsetMicros }: Retiming,
): LocalChange[] {
  const latest = changes.reduce((max, { timeMicros }) => Math.max(max, timeMicros), 0)
  const offset = offsetMicros ?? Math.min(0, nowMicros - latest)
  // Over the changes of all actors: those of several tabs follow one another.
  const times = new Map<number, number>()
  let last = afterMicros
  // A seed keeps its time, which is the same everywhere.
  const edits = changes.filter(({ actor }) => !isSeedActor(actor))
  for (const before of edits.map(({ timeMicros }) => timeMicros).sort((a, b) => a - b)) {
    if (times.has(before)) continue
    last = Math.max(last + 1, Math.min(before + offset, nowMicros))
    times.set(before, last)
  }
  const timeMicros = (before: number): number => times.get(before) ?? before
  return restamped(changes, (each) => restampChanges(each, { timeMicros })).map((change) => ({
    ...change,
    restamped: offsetMicros === undefined,
  }))
}
