/** Corrects the timestamps of pending changes that were made while the device clock was wrong. */
import { isSeedActor, restampChanges } from '@joinery/core'
import type { LocalChange } from '../local/pending-changes.ts'
import { restamped } from '../local/restamp.ts'

export interface Retiming {
  readonly nowMicros: number
  /** The timestamp of the preceding change. */
  readonly afterMicros: number
  /** The clock correction. By default, timestamps are shifted back so that the latest is not in the future. */
  readonly offsetMicros?: number | undefined
}

/** Rewrites timestamps so that they are not in the future, preserving their order. */
export function retimed(
  changes: readonly LocalChange[],
  { nowMicros, afterMicros, offsetMicros }: Retiming,
): LocalChange[] {
  const latest = changes.reduce((max, { timeMicros }) => Math.max(max, timeMicros), 0)
  const offset = offsetMicros ?? Math.min(0, nowMicros - latest)
  // Use one mapping for all actors, since changes from different tabs depend on each other.
  const times = new Map<number, number>()
  let last = afterMicros
  // A seed keeps its timestamp, which must be identical on all devices.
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
