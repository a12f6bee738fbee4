/** Matches the features of a file to those of the map, so that concurrent edits stay with the right feature. */
import { canonicalJson } from '../codec/canonical-json.ts'
import { isSameJson } from '../codec/difference.ts'
import { memberOf } from '../map/rewrite.ts'
import { overlap, vertexKeys } from './geometry/align.ts'
import { shapeOf } from './geometry/shape.ts'
import { invalid } from './invalid.ts'
import { Pairing } from './pairing.ts'
import { contentOf } from './stored-feature.ts'
import type { Feature } from './types.ts'

/** @param isComplete whether `after` replaces `before`. Otherwise a similar feature without an id is a new one. */
export function matchFeatures(
  before: readonly Feature[],
  after: readonly Feature[],
  matchBy: string | undefined,
  isComplete: boolean,
): Pairing<Feature> {
  const idOf = ({ id, properties }: Feature) =>
    (matchBy === undefined ? id : memberOf(properties ?? {}, matchBy)) ?? null
  if (matchBy !== undefined && after.length > 0 && after.every((feature) => idOf(feature) === null)) {
    invalid('', `no feature has the property "${matchBy}" to match by`)
  }
  const idWith = (feature: Feature, detail: unknown): string | undefined =>
    isComplete || idOf(feature) !== null ? canonicalJson([idOf(feature), detail]) : undefined
  const pairing = new Pairing(before, after)
  for (const [i, feature] of after.entries()) if (isSameJson(before[i], feature)) pairing.pair(i, i)
  pairing.byKey((feature) => canonicalJson(contentOf(feature)))
  pairing.byUniqueKey((feature) => (idOf(feature) === null ? undefined : idWith(feature, feature.layer)))
  if (!isComplete) {
    // Files in different layers often use the same ids, so only a feature without a layer matches across layers.
    const layered = new Set(after.filter(({ layer }) => layer !== undefined))
    pairing.byUniqueKey((feature) => (layered.has(feature) ? undefined : idWith(feature, null)))
    return pairing
  }
  pairing.byUniqueKey((feature) => (idOf(feature) === null ? undefined : idWith(feature, null)))
  pairing.byUniqueKey((feature) => (hasProperties(feature) ? idWith(feature, feature.properties) : undefined))
  pairing.byUniqueKey((feature) => (feature.geometry ? idWith(feature, feature.geometry) : undefined))
  pairing.byOverlap(
    ({ geometry }) => (geometry ? vertexKeys(shapeOf(geometry)) : []),
    (a, b) => isSameJson(idOf(a), idOf(b)) && isSimilar(a, b),
  )
  return pairing
}

const hasProperties = ({ properties }: Feature): boolean => Object.keys(properties ?? {}).length > 0

/** Neighbouring plots have up to half of their vertices in common. */
function isSimilar(a: Feature, b: Feature): boolean {
  if (!a.geometry || a.geometry.type !== b.geometry?.type) return false
  const share = overlap(shapeOf(a.geometry), shapeOf(b.geometry))
  return isSameJson(a.properties, b.properties) ? share >= 1 / 2 : share > 2 / 3
}
