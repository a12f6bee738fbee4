/** Matches the features of a file to those of the map, so that concurrent edits stay with the right feature. */
import { canonicalJson } from '../codec/canonical-json.ts'
import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { memberOf } from '../map/rewrite.ts'
import { hashOf } from './entries.ts'
import { overlap, vertexKeys } from './geometry/align.ts'
import { shapeOf } from './geometry/shape.ts'
import { invalid } from './invalid.ts'
import { Pairing } from './pairing.ts'
import type { Row } from './row.ts'
import { contentOf } from './stored-feature.ts'
import type { Feature } from './types.ts'

/** Returns null for a feature without an id. */
type IdOf = (feature: Feature) => JsonValue

/** @param isComplete whether `after` replaces the rows. Otherwise a similar feature without an id is a new one. */
export function matchFeatures(
  rows: readonly Row[],
  after: readonly Feature[],
  matchBy: string | undefined,
  isComplete: boolean,
): Pairing<Feature> {
  const idOf: IdOf = ({ id, properties }) => (matchBy === undefined ? id : memberOf(properties ?? {}, matchBy)) ?? null
  if (matchBy !== undefined && after.length > 0 && after.every((feature) => idOf(feature) === null)) {
    invalid('', `no feature has the property "${matchBy}" to match by`)
  }
  const keys = new Map(rows.map(({ feature, key }) => [feature, key]))
  const idIn = (feature: Feature, layer?: string) =>
    idOf(feature) === null ? undefined : canonicalJson([idOf(feature), layer])
  const crossesLayers = (feature: Feature): boolean => isComplete || keys.has(feature) || feature.layer === undefined
  const pairing = new Pairing([...keys.keys()], after)
  for (const [i, feature] of after.entries()) if (isSameJson(rows[i]?.feature, feature)) pairing.pair(i, i)
  pairing.byKey((feature) => canonicalJson(contentOf(feature)))
  pairing.byKey((feature) => (crossesLayers(feature) ? canonicalJson(contentOf({ ...feature, layer: '' })) : undefined))
  pairing.byUniqueKey((feature) => idIn(feature, feature.layer))
  // Unrelated files often use the same ids, so a merge does not compare the ids of different layers.
  if (isComplete) pairing.byUniqueKey((feature) => idIn(feature))
  // The key of an imported feature is the hash of its first content.
  pairing.byKey((feature) => keys.get(feature) ?? hashOf(JSON.stringify(contentOf(feature))))
  if (isComplete) pairSimilar(pairing, idOf)
  return pairing
}

function pairSimilar(pairing: Pairing<Feature>, idOf: IdOf): void {
  pairing.byUniqueKey((each) => (hasProperties(each) ? canonicalJson([idOf(each), each.properties]) : undefined))
  pairing.byUniqueKey((each) => (each.geometry ? JSON.stringify([idOf(each), each.geometry]) : undefined))
  pairing.byOverlap(
    ({ geometry }) => (geometry ? vertexKeys(shapeOf(geometry)) : []),
    (a, b) => isSameJson(idOf(a), idOf(b)) && isSimilar(a, b),
  )
}

const hasProperties = ({ properties }: Feature): boolean => Object.keys(properties ?? {}).length > 0

/** Neighbouring plots have up to half of their vertices in common. */
function isSimilar(a: Feature, b: Feature): boolean {
  if (!a.geometry || a.geometry.type !== b.geometry?.type) return false
  const share = overlap(shapeOf(a.geometry), shapeOf(b.geometry))
  return isSameJson(a.properties, b.properties) ? share >= 1 / 2 : share > 2 / 3
}
