/** Moves the edits of a seeded document to the server's copy, which may have begun differently. */

import type { FieldSpecs } from '@joinery/core'
import { type BareDoc, reseederOf } from '@joinery/core/internal'
import type { ClientFeature } from '../client/parts.ts'
import type { OwnOnTop } from '../document/subscription.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { beginsWithSeed, type LocalChange, localChange } from '../local/pending-changes.ts'
import { stateOf } from '../refusals/rebuild.ts'
import { leaveOut, replayOn } from '../refusals/replay.ts'
import type { StashedEdits } from '../refusals/stashed-edits.ts'

const INVALID = { code: 'missing_dependencies', message: 'depends on another seed' } as const

export const seeds: ClientFeature = { reseed: ownOnTop }

/** A local seed that `there` does not have is dropped. If any edit depends on it, its reseeder decides what is sent. */
function ownOnTop<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  stashed: StashedEdits<S>,
  there: BareDoc<S>,
  base: readonly Uint8Array[],
  own: readonly LocalChange[],
): OwnOnTop<S> | 'waits' | undefined {
  const isLacking = ({ actor, last }: LocalChange): boolean => there.known(actor) < last
  const lacking = own.filter(isLacking)
  const history = own.map(({ bytes }) => bytes)
  const reseed = reseederOf(copy.seed)
  if (!beginsWithSeed(lacking)) return undefined
  const load = (parts: readonly Uint8Array[], isConverted?: boolean): BareDoc<S> =>
    copy.load(parts, copy.drawActor(undefined, isConverted ? [] : own.slice(1)))
  const reseeded = reseed?.({ history, schema: copy.schema, load, base, migrating: copy })
  if (reseeded?.waits) return 'waits'
  const unchanged = leaveOut(own, new Set([0]))
  const { apply } = replayOn(load(base))
  const made = (bytes: Uint8Array, source: number) => localChange(bytes, (own[source] as LocalChange).order, 'made')
  // Prefer the original changes, in which new list elements have the ids that the application has seen.
  if (!reseeded?.usesSeed && unchanged.every(apply)) return { pending: unchanged.map((bytes, i) => made(bytes, i + 1)) }
  if (!reseeded) return { pending: lacking }
  const pending = reseeded?.changes.map((bytes, i) => made(bytes, reseeded.sources?.[i] ?? i)) ?? own
  const { isRepeated, failed = [], unconverted = [] } = reseeded ?? {}
  void stashed.stash(unconverted)
  // The seed has index 0.
  if (failed.length > 0)
    void stashed.stash(
      stashed.describe(INVALID).flatMap((edit, i) => (failed.includes(i + 1) ? { ...edit, ...INVALID } : [])),
    )
  // Skip changes that the server has: another device may have added the same seed already.
  const left = pending.filter(isLacking)
  return { doc: isRepeated && stateOf(copy, copy.drawActor(), base, left).doc, pending: left }
}
