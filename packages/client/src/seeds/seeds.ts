/** Moves the edits of a seeded document to a stored copy that may have begun differently. */

import { type ActorId, type FieldSpecs, replicaOf } from '@joinery/core'
import { type BareDoc, type Reseeding, reseederOf } from '@joinery/core/internal'
import type { ClientFeature } from '../client/parts.ts'
import type { OwnOnTop } from '../document/subscription.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { beginsWithSeed, type LocalChange, localChange, unwritten } from '../local/pending-changes.ts'
import type { StashedEdit } from '../local/records.ts'
import { stateOf } from '../refusals/rebuild.ts'
import { leaveOut, replayOn } from '../refusals/replay.ts'
import type { StashedEdits } from '../refusals/stashed-edits.ts'

export const INVALID = { code: 'missing_dependencies', message: 'depends on another seed' } as const

export const seeds: ClientFeature = {
  reseed: ownOnTop,
  joinSeeds(copy, merge, unconverted) {
    const { seed, seeded: earlier } = copy
    copy.schemaless?.beforeMerge?.(merge.stored, merge.edits)
    const joined = seed && reseederOf(seed)?.join({ ...toolsOf(copy), ...merge, earlier, seed })
    unconverted.push(...(joined?.unconverted ?? []))
    return joined?.edits.map(({ bytes, order }) => localChange(bytes, order, 'made')) ?? merge.edits
  },
}

/** Returns what a seed's reseeder needs of a copy. */
function toolsOf<S extends FieldSpecs>(copy: LocalCopy<S>): Omit<Reseeding<S>, 'history' | 'base'> {
  const actor = copy.drawActor()
  const load = (parts: readonly Uint8Array[], id: ActorId = actor.id) => copy.load(parts, { ...copy.drawActor(), id })
  return { schema: copy.schema, node: replicaOf(actor.id), load, migrating: copy }
}

/** @param failed indices in a history, in which the seed precedes the edits. */
export const onlyFailed = (edits: readonly StashedEdit[], failed: readonly number[]): StashedEdit[] =>
  edits.flatMap((edit, i) => (failed.includes(i + 1) ? { ...edit, ...INVALID } : []))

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
  if (!beginsWithSeed(lacking)) return undefined
  const [tools, shared] = [toolsOf(copy), own.length - unwritten(copy.state.pending).length]
  const reseeded = reseederOf(copy.seed)?.reseed({ ...tools, history, base, shared })
  if (reseeded?.waits) return 'waits'
  const unchanged = leaveOut(own, new Set([0]))
  const { apply } = replayOn(tools.load(base))
  const made = (bytes: Uint8Array, source: number) => localChange(bytes, (own[source] as LocalChange).order, 'made')
  // Prefer the original changes, in which new list elements have the ids that the application has seen.
  if (!reseeded?.usesSeed && unchanged.every(apply)) return { pending: unchanged.map((bytes, i) => made(bytes, i + 1)) }
  if (!reseeded) return { pending: lacking }
  const pending = reseeded?.changes.map((bytes, i) => made(bytes, reseeded.sources?.[i] ?? i)) ?? own
  const { isRepeated, failed = [], unconverted = [] } = reseeded ?? {}
  void stashed.stash(unconverted)
  if (failed.length > 0) void stashed.stash(onlyFailed(stashed.describe(INVALID), failed))
  // Skip changes that the server has: another device may have added the same seed already.
  const left = pending.filter(isLacking)
  return { doc: isRepeated && stateOf(copy, copy.drawActor(), base, left).doc, pending: left }
}
