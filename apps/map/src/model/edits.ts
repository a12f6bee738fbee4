/** An edit describes only what the user did, so it fits into presence and applies to a newer geometry. */
import type { Features, Geometry, Position } from '@joinery/core/geojson'
import { mapPaths, type Path, pathsOf, positionAt, type Vertex } from './vertices.ts'

type VertexEdit =
  | { readonly kind: 'move' | 'insert'; readonly vertex: Vertex; readonly to: Position }
  | { readonly kind: 'remove'; readonly vertex: Vertex }

export type Edit = VertexEdit | { readonly kind: 'translate'; readonly by: [east: number, north: number] }

const VERTICES_MIN = { ring: 3, line: 2, points: 1 }

export function canRemove(geometry: Geometry | null, vertex: Vertex): boolean {
  const path = pathsOf(geometry)[vertex.path]
  return path !== undefined && path.positions.length > VERTICES_MIN[path.kind]
}

export function writeEdit(map: Features, key: string, edit: Edit): void {
  if (edit.kind === 'translate') map.translate(key, edit.by)
  else writeVertexEdit(map, key, edit)
}

function writeVertexEdit(map: Features, key: string, edit: VertexEdit): void {
  const path = pathsOf(map.get(key)?.geometry ?? null)[edit.vertex.path]
  const { index } = edit.vertex
  if (path?.positions[index] === undefined) return
  const positions = editedPath(path, edit)
  if (edit.kind === 'remove') map.deleteVertex(key, path.at(index))
  else if (edit.kind === 'move') map.moveVertex(key, path.at(index), positions[index] as Position)
  else map.insertVertex(key, path.at(index + 1), positions[index + 1] as Position)
}

/** Returns a preview of an edit that is still under way. */
export function edited(geometry: Geometry, edit: Edit): Geometry {
  let count = 0
  return mapPaths(geometry, (path) => {
    if (edit.kind === 'translate') return path.positions.map((each) => each.map((n, axis) => n + (edit.by[axis] ?? 0)))
    return count++ === edit.vertex.path ? editedPath(path, edit) : path.positions
  })
}

function editedPath(path: Path, edit: VertexEdit): Position[] {
  const { positions } = path
  const { index } = edit.vertex
  const from = positions[index]
  if (from === undefined) return positions
  if (edit.kind === 'remove') return positions.toSpliced(index, 1)
  if (edit.kind === 'move') return positions.with(index, [...edit.to, ...from.slice(edit.to.length)])
  const next = positionAt(path, index + 1)
  const heights = from.map((n, axis) => (n + (next?.[axis] ?? n)) / 2).slice(2)
  return positions.toSpliced(index + 1, 0, [...edit.to, ...heights])
}
