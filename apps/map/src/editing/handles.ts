import type { Geometry } from '@joinery/core/geojson'
import * as L from 'leaflet'
import { pathsOf, positionAt, type Vertex } from '../model/vertices.ts'
import { toLatLng } from '../view/shapes.ts'

/** Moves a vertex, or inserts one after it. */
export interface Handle {
  readonly kind: 'move' | 'insert'
  readonly vertex: Vertex
  readonly place: L.LatLng
}

const HANDLES_MAX = 300
const SPACING_PX = 16
/** Shorter edges have no room for a handle in the middle. */
const EDGE_PX_MIN = 64

/** Returns the handles in view. A dense shape gets only some, and more as the user zooms in. */
export function handlesOf(geometry: Geometry, view: L.Map): Handle[] {
  const bounds = view.getBounds()
  let handles = [...allHandles(geometry, view)].filter(({ place }) => bounds.contains(place))
  let spacing = SPACING_PX
  do {
    handles = [
      ...new Map(handles.map((each) => [`${view.project(each.place).divideBy(spacing).floor()}`, each])).values(),
    ]
    spacing *= 2
  } while (handles.length > HANDLES_MAX)
  return handles
}

function* allHandles(geometry: Geometry, view: L.Map): Generator<Handle> {
  for (const [path, each] of pathsOf(geometry).entries()) {
    for (const [index, position] of each.positions.entries()) {
      const [vertex, place, next] = [{ path, index }, toLatLng(position), positionAt(each, index + 1)]
      yield { kind: 'move', vertex, place }
      if (next === undefined || each.kind === 'points') continue
      const [from, to] = [view.project(place), view.project(toLatLng(next))]
      if (from.distanceTo(to) >= EDGE_PX_MIN)
        yield { kind: 'insert', vertex, place: view.unproject(L.bounds(from, to).getCenter()) }
    }
  }
}
