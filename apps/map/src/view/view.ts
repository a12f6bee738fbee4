/** The Leaflet map. Its zoom and centre are in the address, so that they survive a reload and can be shared. */
import type { Feature } from '@joinery/core/geojson'
import * as L from 'leaflet'
import type { Editor } from '../editor.ts'
import { pathsOf } from '../model/vertices.ts'
import { toLatLng } from './shapes.ts'
import { WORLD, worldWith } from './world.ts'

export function createView(container: HTMLElement, editor: Editor): L.Map {
  const view = L.map(container, {
    minZoom: 2,
    maxZoom: 22,
    maxBounds: WORLD,
    maxBoundsViscosity: 1,
    zoomControl: false,
    doubleClickZoom: false,
  })
  L.control.zoom({ position: 'topright' }).addTo(view)
  L.control.scale({ imperial: false }).addTo(view)
  view.attributionControl.setPrefix('Leaflet · Terra Draw · <a href="/map/licenses.txt">Licences</a>')
  new ResizeObserver(() => resize(view, editor.feature)).observe(container)
  const place = location.hash.slice(1).split('/').map(Number)
  const hasPlace = place.length === 3 && place.every(Number.isFinite)
  const [zoom, lat = 0, lng = 0] = hasPlace ? place : [3, 35, 10]
  view.setView([lat, lng], zoom)
  // The panel explains a refusal.
  const report = (error: { code?: string }) => error.code !== 'CLIENT_REFUSED' && reportError(error)
  if (!hasPlace) editor.doc.loaded.then(() => zoomTo(view, [...editor.map]), report)
  view.on('moveend', () => {
    const centre = view.getCenter()
    history.replaceState(null, '', `#${view.getZoom()}/${centre.lat.toFixed(6)}/${centre.lng.toFixed(6)}`)
  })
  // Corrects an address that lies beyond the world.
  if (hasPlace) view.fire('moveend')
  return view
}

/** Keeps the selected feature in view when the sheet or the keyboard of a phone opens. */
function resize(view: L.Map, selected: Feature | undefined): void {
  const bounds = boundsOf(selected ? [selected] : [])
  const wasInView = bounds.isValid() && view.getBounds().contains(bounds.getCenter())
  view.invalidateSize()
  if (wasInView) view.panInside(bounds.getCenter(), { padding: [80, 80], animate: false })
}

export const boundsOf = (features: readonly Feature[]): L.LatLngBounds => L.latLngBounds(pointsOf(features))

function pointsOf(features: readonly Feature[]): L.LatLngExpression[] {
  const paths = features.flatMap(({ geometry }) => pathsOf(geometry))
  return paths.flatMap(({ positions }) => positions.map(toLatLng))
}

export function zoomTo(view: L.Map, features: readonly Feature[]): void {
  const bounds = boundsOf(features)
  if (!bounds.isValid()) return
  const isPoint = bounds.getNorthEast().equals(bounds.getSouthWest())
  view.options.maxBounds = worldWith(bounds)
  view.fitBounds(bounds, { padding: [50, 70], maxZoom: isPoint ? Math.max(6, view.getZoom()) : 19, animate: false })
  // The parts of a feature that is cut at the antimeridian can lie beyond both edges of the screen.
  const [points, visible] = [pointsOf(features), view.getBounds()]
  if (points[0] && !points.some((point) => visible.contains(point))) view.setView(points[0], 5, { animate: false })
}

/** Creates a pane and returns its name. A higher level is further in front. */
export function addPane(view: L.Map, name: string, level: number): string {
  view.createPane(name).style.zIndex = String(level)
  return name
}
