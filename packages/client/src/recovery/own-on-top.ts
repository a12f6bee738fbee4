/** Rebases local changes onto a document that turned out to exist on the server already. */
import { type FieldSpecs, isSeedActor, type JsonValue, leaveOutChanges, type SchemaDoc } from '@joinery/core'
import { separatorOf } from '@joinery/core/internal'
import type { LocalCopy } from '../local/local-copy.ts'
import { beginsWithSeed, type LocalChange, localChange } from '../local/pending-changes.ts'
import { forIncarnation } from '../local/restamp.ts'
import { buildingOn, placeOf, replayOn } from './building-on.ts'

/**
 * Returns the pending changes missing from `there`, rewritten for its incarnation. A local seed that `there` does not
 * have is dropped, or emptied if edits have overwritten its values. It is kept only if an edit needs its content.
 * @param there the server's document, loaded from `base`.
 */
export function ownOnTop<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  there: SchemaDoc<S>,
  base: readonly Uint8Array[],
): LocalChange[] {
  const isLacking = ({ actor, last }: LocalChange): boolean => there.known(actor) < last
  const own = forIncarnation(copy.state.pending, there.incarnation).filter(isLacking)
  if (!beginsWithSeed(own)) return own
  const changes = own.map(({ bytes }) => bytes)
  const separated = (content?: JsonValue): LocalChange[] =>
    separatorOf(copy.seed)?.(changes, content).map((bytes, i) =>
      localChange(bytes, (own[i] as LocalChange).order, 'made'),
    ) ?? own
  // Keep the seed's nodes from merging with those of another seed.
  const meetsSeed = [...there.version().entries()].some(([actor]) => isSeedActor(actor))
  const whole = meetsSeed ? separated(copy.load(changes.slice(0, 1), copy.drawActor()).toJSON()) : own
  // Skip changes that the server has: another device may have sent the same seed already.
  const lacking = whole.filter(isLacking)
  if (!beginsWithSeed(lacking)) return lacking
  if (buildingOn(copy, base, lacking).size > 1) {
    const emptied = separated()
    const isEmptied = emptied[0]?.actor !== own[0]?.actor
    const isEnough = isEmptied && effectsOf(copy, base, emptied) === effectsOf(copy, base, lacking)
    return isEnough ? emptied.filter(isLacking) : lacking
  }
  const written = leaveOutChanges(
    lacking.map(({ bytes }) => bytes),
    (i) => i === 0,
  )
  return lacking.slice(1).map(({ order }, i) => localChange(written[i] as Uint8Array, order, 'made'))
}

/** Serializes the patches of the edits after a seed. Omits list indices and counter totals, which the seed affects. */
function effectsOf<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  base: readonly Uint8Array[],
  changes: readonly LocalChange[],
): string {
  const { apply } = replayOn(copy.load(base, copy.drawActor()))
  const effects = changes.map(({ bytes }) => apply(bytes)?.map((patch) => ({ ...patch, path: placeOf(patch.path) })))
  return JSON.stringify(effects.slice(1), (key, value) => (key === 'value' && typeof value === 'number' ? 0 : value))
}
