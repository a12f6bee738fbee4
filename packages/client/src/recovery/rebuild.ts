/** Rebuilds a document without, or with other, changes than those that the server did not take. */
import type { FieldSpecs } from '@joinery/core'
import type { LocalCopy } from '../local/local-copy.ts'
import { baseOf, type RebuiltState } from '../local/replica-state.ts'
import { forIncarnation } from '../local/restamp.ts'
import { retimed } from '../local/retime.ts'

/** Nothing, under another actor: dots that were used for dropped changes are not used again. */
export function emptyState<S extends FieldSpecs>(copy: LocalCopy<S>): RebuiltState<S> {
  const actor = copy.drawActor()
  return { doc: copy.blank(actor), actor, base: [], pending: [], position: undefined }
}

/** What was written here, for the incarnation that the server has. */
export function adoptedState<S extends FieldSpecs>(copy: LocalCopy<S>, incarnation: string): RebuiltState<S> {
  const { actor } = copy.state
  const pending = forIncarnation(copy.state.pending, incarnation)
  const doc = copy.load(
    pending.map(({ bytes }) => bytes),
    actor,
  )
  return { doc, actor, base: [], pending, position: undefined }
}

/** The document as the server has it, under another actor. */
export function storedState<S extends FieldSpecs>(copy: LocalCopy<S>): RebuiltState<S> {
  const { state } = copy
  const base = baseOf(state)
  if (base === undefined || base.length === 0) return emptyState(copy)
  const actor = copy.drawActor()
  return { doc: copy.load(base, actor), actor, base, pending: [], position: state.remote?.position }
}

/**
 * The same edits with other times; undefined where the history no longer reaches back so far.
 * @param offsetMicros by how much their clock was wrong, where that is known.
 */
export function retimedState<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  offsetMicros?: number,
): RebuiltState<S> | undefined {
  const { state } = copy
  const base = baseOf(state)
  if (base === undefined) return undefined
  const actor = copy.drawActor(state.actor.id)
  // Loading shows the clock the times that the edits follow.
  if (base.length > 0) copy.load(base, actor)
  const { lastMicros: afterMicros } = actor.clock
  const pending = retimed(state.pending, { nowMicros: actor.clock.wallMicros(), afterMicros, offsetMicros })
  const doc = copy.load([...base, ...pending.map(({ bytes }) => bytes)], actor)
  return { doc, actor, base, pending, position: state.remote?.position }
}
