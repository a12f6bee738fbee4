/** Takes back what a conversion does to a geometry: it rounds, adds or drops heights, and changes the form. */
import { inForm } from '../geometry/forms.ts'
import { leavesOf, type Shape, shapeOf, toGeometry, verticesOf } from '../geometry/shape.ts'
import { snapped } from '../geometry/snap.ts'
import type { Geometry, Position } from '../types.ts'

/** Returns `filed`, with the positions and the form of `stored` wherever only a conversion has changed them. */
export function restoredGeometry(stored: Geometry | null, filed: Geometry | null, tolerance: number): Geometry | null {
  if (stored === null) return filed
  const before = shapeOf(stored)
  // A Shapefile has no empty geometries.
  if (filed === null) return leavesOf(before).length === 0 ? stored : null
  const after = shapeOf(inForm(filed, stored.type))
  const members = { ...before.members, ...after.members }
  const [had, has] = [before, after].map((shape) => verticesOf(shape).some((position) => position.length > 2))
  if (had && !has) return toGeometry({ ...withHeights(after, before, tolerance), members })
  // A Shapefile has heights for all of its features or for none.
  const isPadded = !had && verticesOf(after).every(([, , height = 0]) => height === 0)
  return toGeometry({ ...snapped(isPadded ? flat(after) : after, before, tolerance), members })
}

function mapped(shape: Shape, map: (position: Position) => Position): Shape {
  return { ...shape, positions: shape.positions.map(map), parts: shape.parts.map((part) => mapped(part, map)) }
}

const flat = (shape: Shape): Shape => mapped(shape, (position) => position.slice(0, 2))

/** A vertex that has moved keeps its height too, unless vertices were added or deleted. */
function withHeights(after: Shape, before: Shape, tolerance: number): Shape {
  const originals = verticesOf(before)
  const restored = snapped(after, flat(before), tolerance)
  const isParallel = verticesOf(restored).length === originals.length
  const byPlace = new Map(originals.map((position) => [`${position.slice(0, 2)}`, position]))
  let index = 0
  return mapped(restored, (position) => {
    const parallel = isParallel ? originals[index++] : undefined
    const isInPlace = `${parallel?.slice(0, 2)}` === `${position}`
    return [...position, ...((isInPlace ? parallel : (byPlace.get(`${position}`) ?? parallel))?.slice(2) ?? [])]
  })
}
