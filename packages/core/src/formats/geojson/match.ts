/** Matches the features of a file to those of the map, so that concurrent edits stay with the right feature. */
import { canonicalJson } from '../../codec/canonical-json.ts'
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { indicesBy } from '../../kernel/lists/match-elements.ts'
import { memberOf } from '../../map/rewrite.ts'
import { hashOf } from '../../revocable/features/entries.ts'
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
  if (isComplete && matchBy === undefined && isRenumbered([...keys.keys()], after)) {
    pairing.byUniqueKey(substanceOf)
    pairSimilar(pairing, () => null)
    return pairing
  }
  pairing.byUniqueKey((feature) => idIn(feature, feature.layer))
  // Unrelated files often use the same ids, so a merge does not compare the ids of different layers.
  if (isComplete) pairing.byUniqueKey((feature) => idIn(feature))
  // The key of an imported feature is the hash of its first content.
  pairing.byKey((feature) => keys.get(feature) ?? hashOf(JSON.stringify(contentOf(feature))))
  if (isComplete) pairSimilar(pairing, idOf)
  return pairing
}

const substanceOf = ({ properties, geometry }: Feature): string => canonicalJson([properties, geometry])

/** Whether the ids are row numbers: a feature has come back unchanged, but with the id of a wholly different one. */
function isRenumbered(before: readonly Feature[], after: readonly Feature[]): boolean {
  const owners = new Map(before.map((feature) => [feature.id, feature]))
  const suspects = after.filter(({ id, properties, geometry }) => {
    const owner = id === undefined ? undefined : owners.get(id)
    return owner && !isSameJson(owner.properties, properties) && !isSameJson(owner.geometry, geometry)
  })
  if (suspects.length === 0 || owners.size < before.length) return false
  const substances = new Set(before.map(substanceOf))
  return suspects.some((feature) => substances.has(substanceOf(feature)))
}

/**
 * GDAL moves the ids of features into a column `id`, drops their foreign members, and fills empty cells with null. This
 * takes that back. Unrelated files use the same ids, so the properties or the geometry must agree too.
 */
export function withIdsRestored(rows: readonly Row[], features: readonly Feature[]): readonly Feature[] {
  const columnOf = ({ properties }: Feature) => memberOf(properties ?? {}, 'id') ?? null
  const isCandidate = (feature: Feature): boolean => feature.id === undefined && typeof columnOf(feature) === 'string'
  if (!features.some(isCandidate)) return features
  const byId = indicesBy(rows, ({ id, feature }) =>
    id === undefined || columnOf(feature) !== null ? undefined : `${id}`,
  )
  return features.map((feature) => {
    const [from = -1, other] = (isCandidate(feature) && byId.get(`${columnOf(feature)}`)) || []
    const stored = other === undefined ? rows[from]?.feature : undefined
    if (stored === undefined) return feature
    const cells = Object.entries(feature.properties ?? {}).filter(
      ([name, value]) => name !== 'id' && (value !== null || Object.hasOwn(stored.properties ?? {}, name)),
    )
    const properties = cells.length > 0 ? Object.fromEntries(cells) : stored.properties && {}
    const isSame = (cells.length > 0 && isSameJson(stored.properties, properties)) || sharesPlace(stored, feature)
    return isSame ? { ...stored, ...feature, properties } : feature
  })
}

export const sharesPlace = (a: Feature, b: Feature): boolean =>
  a.geometry !== null && b.geometry !== null && overlap(shapeOf(a.geometry), shapeOf(b.geometry)) > 0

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
