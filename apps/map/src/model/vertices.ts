/** Addresses the vertices of any geometry. */
import type { Geometry, Position, VertexPath } from '@joinery/core/geojson'

/** A ring without its closing position, a line, or a set of points. */
export interface Path {
  readonly kind: 'ring' | 'line' | 'points'
  readonly positions: Position[]
  /** Returns the indices that lead to one of the positions in the geometry. */
  at(index: number): VertexPath
}

/** The index of a path in `pathsOf`, and of a position in that path. */
export type Vertex = { readonly path: number; readonly index: number }

/** Returns a copy of a geometry with the positions of each path replaced. */
export function mapPaths(geometry: Geometry, replace: (path: Path) => Position[], outer: VertexPath = []): Geometry {
  const path = (kind: Path['kind'], positions: Position[], ...parts: number[]) =>
    replace({ kind, positions, at: (index) => (geometry.type === 'Point' ? outer : [...outer, ...parts, index]) })
  const ring = (closed: Position[], ...parts: number[]) => {
    const open = path('ring', closed.slice(0, -1), ...parts)
    return [...open, ...open.slice(0, 1)]
  }
  switch (geometry.type) {
    case 'Point':
      return geometry.coordinates.length === 0
        ? geometry
        : { ...geometry, coordinates: path('points', [geometry.coordinates]).flat() }
    case 'MultiPoint':
      return { ...geometry, coordinates: path('points', geometry.coordinates) }
    case 'LineString':
      return { ...geometry, coordinates: path('line', geometry.coordinates) }
    case 'MultiLineString':
      return { ...geometry, coordinates: geometry.coordinates.map((line, i) => path('line', line, i)) }
    case 'Polygon':
      return { ...geometry, coordinates: geometry.coordinates.map((each, i) => ring(each, i)) }
    case 'MultiPolygon':
      return {
        ...geometry,
        coordinates: geometry.coordinates.map((rings, i) => rings.map((each, j) => ring(each, i, j))),
      }
    case 'GeometryCollection':
      return { ...geometry, geometries: geometry.geometries.map((part, i) => mapPaths(part, replace, [...outer, i])) }
  }
}

export function pathsOf(geometry: Geometry | null): Path[] {
  const paths: Path[] = []
  if (geometry === null) return paths
  mapPaths(geometry, (path) => {
    paths.push(path)
    return path.positions
  })
  return paths
}

/** In a ring, the index wraps around. */
export function positionAt({ kind, positions }: Path, index: number): Position | undefined {
  return kind === 'ring' ? positions.at(index % positions.length) : positions[index]
}

function findVertices(geometry: Geometry, matches: (path: Path, index: number) => boolean): Vertex[] {
  return pathsOf(geometry).flatMap((each, path) =>
    each.positions.flatMap((_, index) => (matches(each, index) ? [{ path, index }] : [])),
  )
}

/** Finds a vertex again after someone else has edited its geometry. Returns undefined if it is gone. */
export function follow(vertex: Vertex, before: Geometry, after: Geometry): Vertex | undefined {
  const old = pathsOf(before)[vertex.path]
  if (old === undefined) return undefined
  if (isTranslated(old, pathsOf(after)[vertex.path])) return vertex
  const distance = ({ path, index }: Vertex) => Math.abs(path - vertex.path) * 1e9 + Math.abs(index - vertex.index)
  const withUnchanged = (...steps: number[]) =>
    findVertices(after, (path, index) =>
      steps.every((step) => isSame(positionAt(path, index + step), positionAt(old, vertex.index + step))),
    ).sort((a, b) => distance(a) - distance(b))[0]
  // It is either in the same place, or between the same neighbours.
  return withUnchanged(-1, 0, 1) ?? withUnchanged(0) ?? withUnchanged(-1, 1)
}

function isTranslated(before: Path, after: Path | undefined): boolean {
  if (before.positions.length !== after?.positions.length) return false
  const offsets = after.positions.map((position, i) => difference(position, before.positions[i] as Position))
  // Most is enough, because a vertex may have been moved as well.
  const isCommon = (offset: Position) =>
    !isSame(offset, [0, 0]) && offsets.filter((each) => isSame(each, offset)).length > offsets.length / 2
  return offsets.slice(0, 3).some(isCommon)
}

export const difference = ([ax = 0, ay = 0]: Position, [bx = 0, by = 0]: Position): [number, number] => [
  ax - bx,
  ay - by,
]

/** Allows for the rounding of `translate`. */
const isSame = (a: Position | undefined, b: Position | undefined): boolean =>
  a && b ? Math.hypot(...difference(a, b)) < 1e-11 : a === b
