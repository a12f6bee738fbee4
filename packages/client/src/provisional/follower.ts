/**
 * A follower tab cannot tell provisional changes from stored ones. It remembers the id of the leader's latest removal,
 * and replaces its state if it has missed one.
 */
import type { FieldSpecs } from '@joinery/core'
import type { DocRecord } from '../local/records.ts'
import type { StateMessage } from '../tabs/tab-messages.ts'
import { carryOver, type FollowerParts } from './carry-over.ts'
import type { ProvisionalState } from './tab-messages.ts'

/** The latest removal that each follower's copy reflects. */
const removals = new WeakMap<object, string | undefined>()

export function hasMissedRemoval(copy: object, { removal }: Pick<DocRecord, 'removal'>): boolean {
  return removals.has(copy) && removals.get(copy) !== removal
}

/** Returns the message that is left to apply, or undefined if the whole state was requested instead. */
export function receiveState<S extends FieldSpecs>(
  parts: FollowerParts<S>,
  state: ProvisionalState,
): StateMessage | undefined {
  const { copy, follower } = parts
  const { removal, transition } = state
  const isBehind = hasMissedRemoval(copy, state)
  if (isBehind && !state.anew) {
    follower.post({ is: 'follow', actor: copy.state.actor.id, incarnation: '', known: [] })
    return undefined
  }
  const isNext = transition !== undefined && transition.after === removals.get(copy)
  removals.set(copy, removal)
  if (!isBehind) return state
  return isNext && carryOver(parts, state, transition)
    ? { ...state, anew: false, base: [] }
    : { ...state, goesOn: false }
}
