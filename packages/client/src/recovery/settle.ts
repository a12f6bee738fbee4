/** Discards or retries refused edits. Loaded on demand when the server first refuses one. */
import type { FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/internal/errors'
import type { SessionRefusal } from '@joinery/sync'
import type { Subscription } from '../document/subscription.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import type { RebuiltState } from '../local/replica-state.ts'
import type { ParkedEdits } from '../refusals/parked-edits.ts'
import { withEditFirst, withoutEdit } from './settle-edit.ts'
import type { SettleTools } from './settle-tools.ts'

export interface Refused<S extends FieldSpecs> {
  readonly copy: LocalCopy<S>
  readonly parked: ParkedEdits<S>
  readonly subscription: Subscription<S>
  readonly onStatus: () => void
  readonly tools: SettleTools
}

/** @param which an edit's id, or `all`. Defaults to all parked edits and the first refused pending one. */
export async function discard<S extends FieldSpecs>(refused: Refused<S>, which?: string): Promise<void> {
  const { copy, parked, subscription, onStatus } = refused
  const { refusal } = copy.state
  const id = which === 'all' ? undefined : which
  const removed = parked.remove(id)
  const hadParked = removed.length > 0
  const index = id === undefined ? 0 : placeOf(refused, id)
  const isWaiting = refusal !== undefined && copy.state.pending.length > 0 && index >= 0
  if (id !== undefined && !hadParked && !isWaiting) refuse('CLIENT_ARGUMENT', `no refused edit has the id "${id}"`)
  const replaced = isWaiting ? subscription.replace(without(refused, index, refusal, which)) : undefined
  onStatus()
  const [isWritten] = await Promise.all([replaced, hadParked && copy.log?.unpark(removed)])
  // Another tab has made an edit at the same moment, which the next attempt takes into account.
  if (isWritten === false && copy.state.refusal === refusal) await discard(refused, which)
}

function without<S extends FieldSpecs>(
  { copy, parked, tools }: Refused<S>,
  index: number,
  refusal: SessionRefusal,
  id: string | undefined,
): RebuiltState<S> {
  // If the document itself is refused, so are all its edits.
  const isWhole = !copy.state.remote?.followable || copy.access?.role === 'none'
  if (id === 'all' || (id === undefined && isWhole)) return tools.storedState(copy)
  const rebuilt = withoutEdit(copy, index, tools)
  if (rebuilt !== undefined) return rebuilt
  const edits = parked.take(refusal)
  const dropped = edits[index]?.id
  parked.remove(dropped)
  return { ...tools.storedState(copy), parked: edits.filter((edit) => edit.id !== dropped) }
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

/** Returns the index of a pending edit, or -1 if there is none with this id. */
function placeOf<S extends FieldSpecs>({ copy, tools }: Refused<S>, id: string): number {
  return tools.splitSeed(copy.state.pending)[1].findIndex((edit) => tools.editIdOf(edit) === id)
}
