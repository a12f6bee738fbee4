/** Edits of single vertices. The caller names the vertex, so nothing has to be aligned. */
import { refuse } from '../../../errors.ts'
import type { Entries } from '../../../revocable/features/entries.ts'
import type { Geometry, Position, VertexPath } from '../types.ts'
import type { Alignment } from './align.ts'
import type { StoredShape } from './read.ts'
import { isEmpty, isMultiple, isRing, oriented, type Shape, VERTICES_MIN } from './shape.ts'
import { writeVertices } from './write.ts'

export type VertexEdit =
  | { readonly kind: 'move' | 'insert'; readonly at: VertexPath; readonly position: Position }
  | { readonly kind: 'delete'; readonly at: VertexPath }

export function checkVertexPath(at: unknown): VertexPath {
  if (Array.isArray(at) && at.findIndex((index) => !Number.isInteger(index)) < 0) return at
  return refuse('CORE_VALUE_INVALID', 'expected the path of a vertex: an array of indices, such as [ring, vertex]')
}

export function appendedTo(geometry: Geometry | null, positions: readonly Position[]): Geometry {
  if (geometry?.type === 'LineString' || geometry?.type === 'MultiPoint') {
    return { ...geometry, coordinates: geometry.coordinates.concat(positions) }
  }
  if (geometry?.type !== 'MultiLineString') {
    return refuse('CORE_VALUE_INVALID', 'expected a feature with a LineString, MultiLineString or MultiPoint')
  }
  const last = geometry.coordinates.at(-1) ?? []
  return { ...geometry, coordinates: [...geometry.coordinates.slice(0, -1), last.concat(positions)] }
}

export function writeVertexEdit(entries: Entries, drawing: StoredShape, edit: VertexEdit): void {
  const shapes = shapesAlong(drawing, edit.at)
  const leaf = shapes.at(-1) as StoredShape
  const alignment = alignmentFor(leaf, edit, edit.at.slice(shapes.length - 1))
  // A part that has survived its deletion must not vanish if this edit happens to restore the deleted content.
  for (const { path } of shapes) entries.removeTombstones(path)
  writeVertices(entries, leaf, alignment)
}

function shapesAlong(shape: StoredShape, [index = -1, ...rest]: VertexPath): StoredShape[] {
  const part = shape.parts[index]
  return part ? [shape, ...shapesAlong(part, rest)] : [shape]
}

/** @param within what is left of the edit's path inside the leaf. */
export function alignmentFor(leaf: Shape, edit: VertexEdit, within: VertexPath): Alignment<Position> {
  const items = leaf.positions.map((position, from): Alignment<Position>['items'][number] => [position, from])
  const index = indexIn(leaf, edit, within) ?? refuse('CORE_POSITION_INVALID', 'the geometry has no such vertex')
  if (edit.kind === 'delete') {
    const least = VERTICES_MIN[leaf.kind] as number
    if (items.length <= least) refuse('CORE_VALUE_INVALID', `this shape needs at least ${least} of its vertices`)
    return { items: items.toSpliced(index, 1), removed: [index] }
  }
  if (edit.kind === 'insert') return { items: items.toSpliced(index, 0, [edit.position, undefined]), removed: [] }
  return { items: items.with(index, [edit.position, index]), removed: [] }
}

/** Converts an index in the coordinates to one in `leaf.positions`. A ring is open there, and may run backwards. */
function indexIn(leaf: Shape, { kind }: VertexEdit, within: VertexPath): number | undefined {
  if (!(leaf.kind in VERTICES_MIN) || (isEmpty(leaf) && !isMultiple(leaf))) return undefined
  if (leaf.kind === 'Point') return within.length === 0 && kind !== 'insert' ? 0 : undefined
  const [index = -1] = within
  const { length } = leaf.positions
  if (within.length > 1 || index < 0 || index > length) return undefined
  if (!isRing(leaf)) return index < length || kind === 'insert' ? index : undefined
  const isBackwards = oriented(leaf) !== leaf.positions
  const stored = (isBackwards ? length - index : index) % length
  if (kind !== 'insert') return stored
  return isBackwards ? stored + 1 : stored || length
}
