/** Rebases local changes onto a document that turned out to exist on the server already. */
import type { FieldSpecs, SchemaDoc } from '@joinery/core'
import { reseederOf } from '@joinery/core/internal'
import type { LocalCopy } from '../local/local-copy.ts'
import { beginsWithSeed, type LocalChange, localChange } from '../local/pending-changes.ts'
import { forIncarnation } from '../local/restamp.ts'
import { leaveOut, replayOn } from '../refusals/replay.ts'

export interface Rebased<S extends FieldSpecs> {
  readonly pending: LocalChange[]
  /** Set if the edits had to be made again: the resulting document, which has a new actor. */
  readonly doc?: SchemaDoc<S>
  /** The indices of the pending changes that could not be made again. */
  readonly failed?: readonly number[]
}

/**
 * Returns the pending changes missing from `there`, rewritten for its incarnation. A local seed that `there` does not
 * have is dropped. If any edit depends on it, its reseeder decides what is sent.
 * @param there the server's document, loaded from `base`.
 */
export function ownOnTop<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  there: SchemaDoc<S>,
  base: readonly Uint8Array[],
): Rebased<S> {
  const isLacking = ({ actor, last }: LocalChange): boolean => there.known(actor) < last
  const own = forIncarnation(copy.state.pending, there.incarnation)
  const lacking = own.filter(isLacking)
  const history = own.map(({ bytes }) => bytes)
  const reseed = reseederOf(copy.seed)
  if (!beginsWithSeed(lacking) && !reseed?.wouldUpgrade?.(there, history)) return { pending: lacking }
  const load = (parts: readonly Uint8Array[]): SchemaDoc<S> => copy.load(parts, copy.drawActor())
  const reseeded = reseed?.({ history, schema: copy.schema, load, base })
  const unchanged = leaveOut(own, new Set([0]))
  const { apply } = replayOn(load(base))
  const made = (bytes: Uint8Array, source: number) => localChange(bytes, (own[source] as LocalChange).order, 'made')
  // Prefer the original changes, in which new list elements have the ids that the application has seen.
  if (!reseeded?.usesSeed && unchanged.every(apply)) return { pending: unchanged.map((bytes, i) => made(bytes, i + 1)) }
  const pending = reseeded?.changes.map((bytes, i) => made(bytes, reseeded.sources?.[i] ?? i)) ?? own
  // Skip changes that the server has: another device may have added the same seed already.
  return { ...reseeded, pending: pending.filter(isLacking) }
}
