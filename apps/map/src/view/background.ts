/** The countries of Natural Earth, which are in the public domain and ship with the page. */
import type { Feature } from '@joinery/core/geojson'
import * as L from 'leaflet'
import { feature } from 'topojson-client'
import atlasUrl from 'world-atlas/countries-50m.json?url'
import { cutRing } from '../model/antimeridian.ts'
import { titleOf } from '../model/schema.ts'
import { pathsOf } from '../model/vertices.ts'
import { marker, toLatLng } from './shapes.ts'
import { addPane } from './view.ts'

const LAND = {
  color: '#c3bfb1',
  weight: 0.8,
  smoothFactor: 0.6,
  fillColor: '#f7f5ee',
  fillOpacity: 1,
  interactive: false,
}
/** The room that a country needs for each letter of its name. */
const LETTER_PX = 11

export async function showBackground(view: L.Map): Promise<void> {
  const response = await fetch(atlasUrl)
  if (!response.ok) throw new Error(`Could not load the background (HTTP ${response.status}).`)
  const { features } = feature(await response.json(), 'countries') as unknown as { features: Feature[] }
  const renderer = L.canvas({ pane: addPane(view, 'land', 100), padding: 0.3 })
  addPane(view, 'names', 110)
  for (const country of features) {
    const rings = pathsOf(country.geometry)
      .flatMap(({ positions }) => cutRing([...positions, ...positions.slice(0, 1)]))
      .map((ring) => ring.map(toLatLng))
      .sort((a, b) => b.length - a.length)
    L.polygon(rings, { ...LAND, renderer }).addTo(view)
    if (rings[0]) showName(view, titleOf(country), rings[0])
  }
  view.attributionControl.addAttribution('Natural Earth')
}

function showName(view: L.Map, name: string, mainland: L.LatLng[]): void {
  const bounds = L.latLngBounds(mainland)
  const label = marker(L.PolyUtil.polygonCenter(mainland, L.CRS.EPSG3857), 'names', 'country', name)
  const render = () => {
    const width = view.project(bounds.getNorthEast()).x - view.project(bounds.getSouthWest()).x
    if (width > name.length * LETTER_PX && view.getBounds().contains(label.getLatLng())) label.addTo(view)
    else label.remove()
  }
  view.on('moveend', render)
  render()
}
