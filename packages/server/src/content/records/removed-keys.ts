/** Protects map values that were removed after `since`. An edit would bring back only the part that it changes. */
import { type Container, counterpart, OrMap, type Place, Rga, Struct } from '@joinery/core'
import { below, childOf, containersIn, fieldsOf, isSameJson, jsonOf, placeOf } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { refuse, type WriteContext } from './context.ts'

/** Runs an edit of `target`. Throws `OP_INVALID` if it has changed such a value above or below the target. */
export function keepingRemoved<R>(target: Container, op: Operation, { past, present }: WriteContext, edit: () => R): R {
  // Without that version, a removed key cannot be told from a new one.
  if ((past === undefined || past.isMissing) && present === undefined) return edit()
  const isDeep = ['set', 'merge', 'patch'].includes(`${op.type}`)
  const inside = isDeep ? [...subtreeOf(target)].map((parent) => ({ parent, step: undefined })) : []
  const watched = [...placesAbove(target), ...inside].flatMap(({ parent: map, step }) => {
    if (!(map instanceof OrMap)) return []
    const [seen, now] = present ? [map, counterpart(map, present)] : [past?.find(map), map]
    if (!(seen instanceof OrMap && now instanceof OrMap)) return []
    const removed = (step === undefined ? seen.keys() : [`${step}`]).filter((key) => seen.has(key) && !now.has(key))
    return removed.map((key) => ({ map, key, before: jsonOf(below(map, key)) }))
  })
  const result = edit()
  for (const { map, key, before } of watched) {
    if (!map.has(key) || isSameJson(before, jsonOf(below(map, key)) ?? null)) continue
    refuse('OP_INVALID', `the key ${JSON.stringify(key)} was removed after your read: read the document again`)
  }
  return result
}

function* placesAbove(container: Container): Iterable<Pick<Place, 'parent' | 'step'>> {
  for (let place = placeOf(container); place.parent !== undefined; place = placeOf(place.parent)) yield place
}

function* subtreeOf(container: Container | undefined): Iterable<Container> {
  if (container === undefined) return
  yield container
  if (container instanceof OrMap) for (const value of containersIn(container)) yield* subtreeOf(value)
  if (container instanceof Struct) for (const [, field] of fieldsOf(container)) yield* subtreeOf(field)
  if (container instanceof Rga) for (let i = 0; i < container.length; i += 1) yield* subtreeOf(childOf(container, i))
}
