/** Replaces this tab's state with one from the document leader. Local changes are rebased onto it or parked. */
import type { FieldSpecs } from '@joinery/core'
import type { LocalCopy } from '../local/local-copy.ts'
import { ParkedEdits } from '../recovery/parked-edits.ts'
import { refusedError } from '../recovery/refused-error.ts'
import type { ActorLock } from './actor-lock.ts'
import type { LeaderWriter } from './leader-writer.ts'
import { rebased, rebasedOr } from './rebase.ts'
import type { StateMessage } from './tab-messages.ts'

export interface TabParts<S extends FieldSpecs> {
  readonly copy: LocalCopy<S>
  readonly lock: ActorLock
  readonly follower: {
    readonly writer: LeaderWriter<S>
    /** Whether this tab has already loaded the document. */
    readonly isReady: boolean
  }
}

export function replaceState<S extends FieldSpecs>(
  { copy, lock, follower: { writer, isReady } }: TabParts<S>,
  state: StateMessage,
): void {
  const {
    actor: { id },
    pending: before,
  } = copy.state
  const same = isReady ? copy.drawActor(id) : copy.drawActor(lock.actor)
  let actor = same
  let next = isReady && state.goesOn !== true ? undefined : rebasedOr(copy, same, before, state)
  if (next === undefined) {
    // Switch to a new actor, so that the dots of dropped or inapplicable changes are never reused.
    actor = copy.drawActor()
    void lock.use(actor.id)
    next = rebased(copy, actor, before, state)
    if (before.length > 0) {
      // The leader has parked the edits it received. Queue the other edits until it confirms they are written.
      writer.park(new ParkedEdits(copy).describeUnwritten())
      copy.waiters.rejectParked(refusedError(copy.state.refusal))
    }
  }
  copy.enter(copy.begin(next.doc, actor, next.pending))
  copy.waiters.settle(next.pending[0]?.order)
}
