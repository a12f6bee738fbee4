/** Properties and foreign members. Each edit is an entry that overrides the feature's original value. */
import { isSameJson } from '../../codec/difference.ts'
import { isArray } from '../../codec/json-shapes.ts'
import { memberOf } from '../../map/rewrite.ts'
import type { Entries } from '../../revocable/features/entries.ts'
import { boundsOf } from './geometry/boxes.ts'
import type { Feature, FeatureCollection, Geometry, Properties } from './types.ts'

/** The prefixes of the paths of properties, and of other members. */
export const PROPERTY = '.'
export const MEMBER = ':'

/** Returns the members that are stored by name. A `bbox` is only a flag, because it is computed when it is read. */
export function membersOf(object: Feature | FeatureCollection): Properties {
  const own = object.type === 'Feature' ? ['type', 'bbox', 'properties', 'geometry'] : ['type', 'bbox', 'features']
  const members = Object.fromEntries(Object.entries(object).filter(([name]) => !own.includes(name)))
  return object.bbox ? { ...members, bbox: true } : members
}

export function withBounds(
  { bbox: isWanted, type: _, ...members }: Properties,
  geometries: () => (Geometry | null)[],
): Properties {
  const bbox = isWanted && boundsOf(geometries())
  return bbox ? { ...members, bbox } : members
}

export function readMembers(entries: Entries, prefix: string, original: Properties): Properties {
  if (entries.paths.length === 0) return original
  const members = new Map(Object.entries(original))
  for (const path of entries.paths) {
    const edit = path.startsWith(prefix) && entries.get(path)
    if (!isArray(edit)) continue
    if (edit[0] === undefined) members.delete(path.slice(1))
    else members.set(path.slice(1), edit[0])
  }
  return Object.fromEntries(members)
}

export function writeMembers(entries: Entries, prefix: string, present: Properties, wanted: Properties): void {
  for (const name of Object.keys(present)) if (!Object.hasOwn(wanted, name)) entries.edit(prefix + name, [])
  for (const [name, value] of Object.entries(wanted)) {
    if (!isSameJson(memberOf(present, name), value)) entries.edit(prefix + name, [value])
  }
}
