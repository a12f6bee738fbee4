/** Sends some pending edits without the others, which the server refuses. */

import type { FieldSpecs } from '@joinery/core'
import { explain } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import type { SessionRefusal } from '@joinery/sync'
import type { ClientContext } from '../document/context.ts'
import type { ReplicaParts } from '../document/replica-hooks.ts'
import { editIdOf, splitSeed } from '../local/pending-changes.ts'
import { placeOf, removeStashed } from './discard.ts'
import { withEditFirst, withOnly } from './settle-edit.ts'

/**
 * Sends one edit ahead of the others and resolves once the server has stored it. Returns false if the edit is already
 * first or depends on earlier ones, in which case all must be resent.
 */
export async function retryFirst<S extends FieldSpecs>(refused: ReplicaParts<S>, id: string): Promise<boolean> {
  const { copy, subscription, onStatus } = refused
  const index = placeOf(refused, id)
  if (index < 0) refuse('CLIENT_ARGUMENT', explain(`no edit with the id "${id}" can be retried`))
  const rebuilt = index === placeOf(refused) ? undefined : withEditFirst(copy, index)
  if (rebuilt === undefined) return false
  const first = splitSeed(rebuilt.pending)[1][0]
  const replaced = subscription.replace(rebuilt)
  onStatus()
  await Promise.all([replaced, copy.waiters.until(first?.order)])
  return true
}

/**
 * Pending edits that were imported or copied fork when their original storage rewrites them. Stashes those, and repeats
 * the edits that only this storage has.
 */
export async function unfork<S extends FieldSpecs>(
  { copy, stashed, subscription }: ReplicaParts<S>,
  context: ClientContext,
  refusal: SessionRefusal,
): Promise<void> {
  const { state } = copy
  const storage = await context.storage()
  if (!storage || state !== copy.state || state.remote?.refusal !== refusal) return
  const { former = [] } = copy.log?.record ?? {}
  const own = [copy.log?.record, ...former].filter((each) => each?.epoch?.startsWith(storage.epoch))
  const kept = state.pending.filter(
    ({ actor }) => actor === state.actor.id || own.some((each) => each?.actor === actor),
  )
  const rebuilt = kept[0] && kept[0] !== state.pending[0] && withOnly(copy, new Set(kept))
  if (!rebuilt) return
  const edits = stashed.take(refusal)
  const repeated = kept.flatMap((edit) => removeStashed(stashed, editIdOf(edit)))
  await subscription.replace({
    ...rebuilt,
    position: undefined,
    stashed: edits.filter((edit) => !repeated.includes(edit)),
  })
}
