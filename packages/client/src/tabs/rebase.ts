/** Rebases this tab's pending changes onto a replacement state. */
import { type Actor, CoreError, type FieldSpecs, isSeedActor, type SchemaDoc } from '@joinery/core'
import type { LocalCopy } from '../local/local-copy.ts'
import { type LocalChange, localChange, nameOf } from '../local/pending-changes.ts'
import { forIncarnation } from '../local/restamp.ts'
import type { StateMessage } from './tab-messages.ts'

/**
 * Applies this tab's changes to the leader's document. Returns the result and the changes not yet on the server.
 * @param own this tab's pending changes.
 */
export function rebased<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  actor: Actor,
  own: readonly LocalChange[],
  { base, unstored, incarnation }: StateMessage,
): { readonly doc: SchemaDoc<S>; readonly pending: LocalChange[] } {
  const parts = [...base, ...unstored]
  const there = copy.load(parts, actor, incarnation)
  // Keep the seed only if the leader's document is empty.
  const isOwn = (each: LocalChange): boolean =>
    each.actor === actor.id || (parts.length === 0 && isSeedActor(each.actor))
  const mine = own.filter(isOwn)
  const orders = new Map(own.map((each) => [nameOf(each), each.order]))
  // Include changes by this tab's previous actor that survived when another edit was discarded.
  const theirs = unstored
    .map((bytes) => localChange(bytes, 0, 'written'))
    .filter((each) => each.actor === actor.id || orders.has(nameOf(each)))
  // Relink these changes, because the document leader may have rewritten their predecessors.
  const rest = forIncarnation(
    parts.length === 0 ? mine : mine.filter(({ last }) => last > there.known(actor.id)),
    incarnation,
    theirs.findLast((each) => each.actor === actor.id)?.bytes,
  )
  // Sort changes with no recorded order first: they were made before the page was reloaded.
  const known = theirs.map((each) => ({ ...each, order: orders.get(nameOf(each)) ?? 0 }))
  const all = [...parts, ...rest.map(({ bytes }) => bytes)]
  return { doc: rest.length === 0 ? there : copy.load(all, actor), pending: [...known, ...rest] }
}

/** Like `rebased`, but returns undefined if the changes cannot be applied to the leader's state. */
export function rebasedOr<S extends FieldSpecs>(
  ...args: Parameters<typeof rebased<S>>
): ReturnType<typeof rebased<S>> | undefined {
  try {
    return rebased(...args)
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}
