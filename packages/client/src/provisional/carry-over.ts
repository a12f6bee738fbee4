/** Moves a follower tab's edits to the state from which the leader has removed provisional changes. */
import { CoreError, encodeBundle, type FieldSpecs, type SchemaDoc } from '@joinery/core'
import { SessionRefusal } from '@joinery/sync'
import type { LocalCopy } from '../local/local-copy.ts'
import { editIdOf, type LocalChange, localChange } from '../local/pending-changes.ts'
import { isOfNode } from '../local/unsent.ts'
import { refusedError } from '../recovery/refused-error.ts'
import type { TabParts } from '../tabs/replace-state.ts'
import type { TabFollower } from '../tabs/tab-follower.ts'
import type { StateMessage } from '../tabs/tab-messages.ts'
import { bytesOf } from './changes.ts'
import type { CarrierOptions } from './content.ts'
import { type Repeated, repeatEdits } from './repeat.ts'
import type { Recipe, Transition } from './tab-messages.ts'

export interface FollowerParts<S extends FieldSpecs> extends TabParts<S> {
  readonly follower: TabFollower<S>
  readonly options: CarrierOptions<S>
}

/** Returns false, and changes nothing, if the edits do not fit the leader's history. */
export function carryOver<S extends FieldSpecs>(
  { copy, lock, follower: { writer }, options: { id, context, content } }: FollowerParts<S>,
  { base, unstored }: StateMessage,
  transition: Transition,
): boolean {
  const before = copy.state.pending
  const [oldest] = before
  const actor = copy.drawActor(oldest ? undefined : copy.state.actor.id)
  const doc = copy.load([...base, ...unstored], actor)
  const inFlight = before.filter((edit) => edit.last > (transition.known.get(edit.actor) ?? 0))
  const repeated = content?.carryOver(inFlight) ?? repeatInFlight(copy, transition, inFlight, doc)
  if (repeated === undefined) return false

  // The leader has merged this tab's edits with others, so `saved()` waits for all of them.
  const awaited = oldest ? unstored.map((bytes) => localChange(bytes, oldest.order, 'written')) : []
  const pending = [...awaited.filter((change) => isOfNode(change.actor, context.nodeId)), ...repeated.changes]
  if (oldest) void lock.use(actor.id)
  copy.dropWrittenAhead(before)
  for (const change of repeated.changes) context.writeAhead?.put(context.scope, id, change)
  writer.park(repeated.parked)
  const parked = new Set([...transition.parked, ...repeated.parked.map((edit) => edit.id)])
  if (before.some((edit) => parked.has(editIdOf(edit)))) {
    const refusal = new SessionRefusal('missing_dependencies', 'an edit depends on a change that was removed')
    copy.waiters.rejectParked(refusedError(refusal))
  }
  copy.enter(copy.begin(doc, actor, pending))
  copy.waiters.settle(pending[0]?.order)
  writer.wake()
  return true
}

/** Continues the leader's repetition in a scratch document, and then makes the result again under this tab's actor. */
function repeatInFlight<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  { history, start, edits, actor, peers }: Recipe,
  inFlight: readonly LocalChange[],
  target: SchemaDoc<S>,
): Repeated | undefined {
  if (inFlight.length === 0) return { changes: [], parked: [] }
  try {
    // An earlier leader may have shown this tab updates that the present one lacks.
    const whole = copy.load([...history, ...bytesOf(inFlight)], copy.drawActor())
    if (inFlight.some((edit) => whole.known(edit.actor) < edit.last)) return undefined
    const all = [...edits.map((bytes) => localChange(bytes, -1, 'written')), ...inFlight]
    const scratch = copy.load(start, copy.drawActor(edits.length > 0 ? actor : undefined))
    const others = peers.map((id) => copy.load(start, copy.drawActor(id)))
    // The empty bundle keeps this tab's edits out of the leader's last change.
    const drafts = repeatEdits(copy, [...history, encodeBundle([]), ...bytesOf(inFlight)], all, scratch, others)
    const own = drafts.changes.filter(({ order }) => order >= 0)
    const { changes, parked } = repeatEdits(copy, [...start, ...bytesOf(drafts.changes)], own, target)
    const ids = new Set(inFlight.map(editIdOf))
    return parked.length > 0 ? undefined : { changes, parked: drafts.parked.filter((edit) => ids.has(edit.id)) }
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}
