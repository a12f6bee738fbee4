/** Discards or retries refused edits. Loaded on demand when the server first refuses one. */

import type { FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/internal/errors'
import type { ReplicaParts } from '../document/replica-hooks.ts'
import { discard as discardWith, placeOf } from '../refusals/discard.ts'
import { withEditFirst, withoutEdit } from './settle-edit.ts'
import type { SettleTools } from './settle-tools.ts'

interface Refused<S extends FieldSpecs> extends ReplicaParts<S> {
  readonly tools: SettleTools
}

export function discard<S extends FieldSpecs>(refused: Refused<S>, which?: string): Promise<void> {
  return discardWith({ ...refused, withoutEdit: (index) => withoutEdit(refused.copy, index, refused.tools) }, which)
}

/**
 * Sends one edit ahead of the others and resolves once the server has stored it. Returns false if the edit is already
 * first or depends on earlier ones, in which case all must be resent.
 */
export async function retryFirst<S extends FieldSpecs>(refused: Refused<S>, id: string): Promise<boolean> {
  const { copy, subscription, onStatus, tools } = refused
  const index = placeOf(refused, id)
  if (index < 0) refuse('CLIENT_ARGUMENT', `no edit with the id "${id}" can be retried`)
  const rebuilt = index === 0 ? undefined : withEditFirst(copy, index, tools)
  if (rebuilt === undefined) return false
  const first = tools.splitSeed(rebuilt.pending)[1][0]
  const replaced = subscription.replace(rebuilt)
  onStatus()
  await Promise.all([replaced, copy.waiters.until(first?.order)])
  return true
}
