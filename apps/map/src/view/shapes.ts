/** Converts between GeoJSON and Leaflet. */
import type { Geometry, Position } from '@joinery/core/geojson'
import * as L from 'leaflet'
import { pathsOf } from '../model/vertices.ts'
import { h } from '../ui/dom.ts'

/** Seven decimals are about a centimetre. */
export const DECIMALS = 7

export const toLatLng = ([lng = 0, lat = 0]: Position): L.LatLng => L.latLng(lat, lng)

export function toPosition({ lng, lat }: L.LatLng): Position {
  return [lng, lat].map((degrees) => L.Util.formatNum(degrees, DECIMALS))
}

export function shapesOf(geometry: Geometry | null, style: L.PolylineOptions): L.Path[] {
  if (geometry?.type === 'GeometryCollection') return geometry.geometries.flatMap((part) => shapesOf(part, style))
  const paths = pathsOf(geometry).filter(({ positions }) => positions.length > 0)
  const places = paths.map(({ positions }) => positions.map(toLatLng))
  if (paths[0]?.kind === 'ring') return [L.polygon(places, { weight: 2, ...style })]
  if (paths[0]?.kind === 'line') return [L.polyline(places, style)]
  const dot = { ...style, radius: 6, weight: 1.5, color: '#fff', fillColor: style.color, fillOpacity: 1 }
  return places.flat().map((place) => L.circleMarker(place, dot))
}

/** Returns a marker that the style sheet draws. */
export function marker(place: L.LatLng, pane: string, className: string, ...content: (Node | string)[]): L.Marker {
  const icon = L.divIcon({ className: '', iconSize: [0, 0], html: h('div', { className }, ...content) })
  return L.marker(place, { icon, pane, interactive: false, keyboard: false })
}
