/** Keeps the view and edits within the world, or within imported features that already reach beyond it. */
import * as L from 'leaflet'

export const WORLD = L.latLngBounds([-90, -180], [90, 180])

const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value))

export const worldWith = (bounds: L.LatLngBounds): L.LatLngBounds => L.latLngBounds([]).extend(WORLD).extend(bounds)

export function nearestIn(bounds: L.LatLngBounds, { lat, lng }: L.LatLng): L.LatLng {
  return L.latLng(clamp(lat, bounds.getSouth(), bounds.getNorth()), clamp(lng, bounds.getWest(), bounds.getEast()))
}

/** Shortens an offset so that the shape stops at the edge. */
export function limitOffset(shape: L.LatLngBounds, [east, north]: readonly [number, number]): [number, number] {
  const world = worldWith(shape)
  return [
    clamp(east, world.getWest() - shape.getWest(), world.getEast() - shape.getEast()),
    clamp(north, world.getSouth() - shape.getSouth(), world.getNorth() - shape.getNorth()),
  ]
}
