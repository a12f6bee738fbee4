/** Puts what was changed here on a document that turned out to exist at the server. */
import { type FieldSpecs, isSeedActor, leaveOutChanges, type SchemaDoc } from '@joinery/core'
import { separatorOf } from '@joinery/core/internal'
import type { LocalCopy } from '../local/local-copy.ts'
import { beginsWithSeed, type LocalChange, localChange } from '../local/pending-changes.ts'
import { forIncarnation } from '../local/restamp.ts'
import { buildingOn } from './building-on.ts'

/**
 * The pending changes that the document lacks, as changes of its incarnation. A seed that it was not begun with is left out, unless something that was
 * changed here builds on it: then nothing is lost, and both seeds are there.
 * @param there the document as the server has it, made of `base`.
 */
export function ownOnTop<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  there: SchemaDoc<S>,
  base: readonly Uint8Array[],
): LocalChange[] {
  const isLacking = ({ actor, last }: LocalChange): boolean => there.known(actor) < last
  const own = forIncarnation(copy.state.pending, there.incarnation).filter(isLacking)
  const meetsSeed = beginsWithSeed(own) && [...there.version().entries()].some(([actor]) => isSeedActor(actor))
  // Another device with the same seed may have added it already.
  const lacking = meetsSeed ? withOwnNodeIds(copy, own).filter(isLacking) : own
  if (!beginsWithSeed(lacking) || buildingOn(copy, base, lacking).size > 1) return lacking
  const written = leaveOutChanges(
    lacking.map(({ bytes }) => bytes),
    (i) => i === 0,
  )
  return lacking.slice(1).map(({ order }, i) => localChange(written[i] as Uint8Array, order, 'made'))
}

/** A seed and the edits on top of it, rewritten so that the seed's nodes do not merge with those of another seed. */
function withOwnNodeIds<S extends FieldSpecs>(copy: LocalCopy<S>, own: LocalChange[]): LocalChange[] {
  const changes = own.map(({ bytes }) => bytes)
  const written = separatorOf(copy.seed)?.(changes, copy.load(changes.slice(0, 1), copy.drawActor()).toJSON())
  return written?.map((bytes, i) => localChange(bytes, (own[i] as LocalChange).order, 'made')) ?? own
}
