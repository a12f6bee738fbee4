/** Rebuilds a document with its refused changes removed or rewritten. */
import type { Actor, FieldSpecs } from '@joinery/core'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import { baseOf, type RebuiltState } from '../local/replica-state.ts'
import { forIncarnation } from '../local/restamp.ts'

export function stateOf<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  actor: Actor,
  base: readonly Uint8Array[],
  pending: LocalChange[],
  position?: RebuiltState<S>['position'],
): RebuiltState<S> {
  return { doc: copy.load([...base, ...pending.map(({ bytes }) => bytes)], actor), actor, base, pending, position }
}

/** Returns an empty state under a new actor, so that the dots of dropped changes are not reused. */
export function emptyState<S extends FieldSpecs>(copy: LocalCopy<S>): RebuiltState<S> {
  return stateOf(copy, copy.drawActor(), [], [])
}

/** Returns a state with the local changes rewritten for the server's incarnation. */
export function adoptedState<S extends FieldSpecs>(copy: LocalCopy<S>, incarnation: string): RebuiltState<S> {
  return stateOf(copy, copy.state.actor, [], forIncarnation(copy.state.pending, incarnation))
}

/** Returns the state without its pending changes, under a new actor. */
export function storedState<S extends FieldSpecs>(copy: LocalCopy<S>): RebuiltState<S> {
  const { state } = copy
  const base = baseOf(state)
  if (base === undefined || base.length === 0) return emptyState(copy)
  return stateOf(copy, copy.drawActor(), base, [], state.remote?.position)
}
