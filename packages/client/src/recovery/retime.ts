/** Corrects the timestamps of pending changes that were made while the device clock was wrong. */
import type { FieldSpecs } from '@joinery/core'
import { isSeedActor, restampChanges } from '@joinery/core'
import { latestMicrosOf } from '@joinery/core/internal'
import type { ClientContext } from '../document/context.ts'
import type { Recovery, ReplicaParts } from '../document/replica-hooks.ts'
import { baseIn } from '../local/base-in-log.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { RebuiltState } from '../local/replica-state.ts'
import { restamped } from '../local/restamp.ts'
import { stateOf } from '../refusals/rebuild.ts'

export interface Retiming {
  readonly nowMicros: number
  /** The timestamp of the preceding change. */
  readonly afterMicros: number
  /** The clock correction. By default, timestamps are shifted back so that the latest is not in the future. */
  readonly offsetMicros?: number | undefined
}

/** Rewrites timestamps in their order, so that they are not in the future unless `afterMicros` is. */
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
  return restamped(changes, (each) => restampChanges(each, { timeMicros }))
}

/**
 * Returns the state with corrected timestamps on its pending edits, or undefined if the history is too short.
 * @param offsetMicros the clock correction, if known.
 */
function retimedState<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  offsetMicros?: number,
  log?: readonly Uint8Array[],
): RebuiltState<S> | undefined {
  const { state } = copy
  const base = baseIn(copy, log)
  if (base === undefined) return undefined
  const actor = copy.drawActor(state.actor.id)
  // The edits must still win against what their author had seen, even if that is dated in the future.
  const afterMicros = base.length > 0 ? latestMicrosOf(copy.load(base, actor)) : 0
  const pending = retimed(state.pending, { nowMicros: actor.clock.wallMicros(), afterMicros, offsetMicros })
  return stateOf(copy, actor, base, pending, state.remote?.position)
}

export function retimer<S extends FieldSpecs>(
  { copy, subscription }: ReplicaParts<S>,
  clock: ClientContext['clock'],
): Pick<Recovery, 'retime' | 'correctTimes'> {
  let isChecked = false
  const retime = (offsetMicros?: number, log?: readonly Uint8Array[]): boolean => {
    const next = retimedState(copy, offsetMicros, log)
    if (next) void subscription.replace(next)
    return next !== undefined
  }
  return {
    retime: (log) => retime(undefined, log),
    correctTimes(isLoaded) {
      if (isLoaded) isChecked = false
      if (isChecked || !clock.isKnown) return false
      const { state, log } = copy
      isChecked = true
      if (clock.firstOffsetMs === 0 || log?.record.timed) return false
      if (!state.synced && state.pending.length > 0 && retime(clock.firstOffsetMs * 1000)) return true
      log?.mark({ timed: true })
      return false
    },
  }
}
