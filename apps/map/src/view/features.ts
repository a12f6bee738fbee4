/** Draws all features on one canvas. A feature stays the same object until it changes, so the others are left alone. */
import type { Feature } from '@joinery/core/geojson'
import * as L from 'leaflet'
import type { Editor } from '../editor.ts'
import { layerOf, paletteOf } from '../model/schema.ts'
import { shapesOf } from './shapes.ts'

/** Returns a function that selects the feature under a pointer, for elements that cover the canvas. */
export function showFeatures(editor: Editor, view: L.Map): (event: MouseEvent) => void {
  const renderer = L.canvas({ tolerance: matchMedia('(pointer: coarse)').matches ? 12 : 4 }).addTo(view)
  const canvas = view.getPanes().overlayPane.lastElementChild
  const shown = new Map<Feature, L.Path[]>()
  let isSelecting = false
  // The click that finishes a drawing arrives after the tool has changed, and must not select anything.
  const onPress = () => {
    isSelecting = editor.state.tool === 'select'
  }
  view.getContainer().addEventListener('pointerdown', onPress, { capture: true })
  const select = (key?: string) => isSelecting && editor.select(key)
  view.on('click', () => select())

  const add = (key: string, feature: Feature, color: string): L.Path[] => {
    const style = { renderer, color, fillColor: color, bubblingMouseEvents: false }
    return shapesOf(feature.geometry, style).map((shape) => shape.on('click', () => select(key)).addTo(view))
  }
  editor.watch(() => {
    const entries = editor.map.entries().filter(([, feature]) => !editor.state.hiddenLayers.includes(layerOf(feature)))
    const colourOf = paletteOf(editor.map)
    const wanted = new Set(entries.map(([, feature]) => feature))
    for (const [feature, shapes] of shown) {
      if (wanted.has(feature) && shapes[0]?.options.fillColor === colourOf(layerOf(feature))) continue
      for (const shape of shapes) shape.remove()
      shown.delete(feature)
    }
    const added = entries.filter(([, feature]) => !shown.has(feature))
    for (const [key, feature] of added) shown.set(feature, add(key, feature, colourOf(layerOf(feature))))
    const shapesIn = (some: typeof entries) => some.flatMap(([, feature]) => shown.get(feature) ?? [])
    if (shapesIn(added).some(isArea)) raiseSmallShapes(shapesIn(added).filter(isArea), shapesIn(entries))
  })
  return (event) => canvas?.dispatchEvent(new MouseEvent('click', event))
}

const isArea = (shape: L.Path): shape is L.Polygon => shape instanceof L.Polygon

/** Leaflet puts new areas on top. This raises what they may cover, the smallest last, so that it can be selected. */
function raiseSmallShapes(areas: readonly L.Polygon[], all: readonly L.Path[]): void {
  const covered = areas.reduce((bounds, area) => bounds.extend(area.getBounds()), L.latLngBounds([]))
  const isCovered = (shape: L.Path) =>
    covered.contains(shape instanceof L.Polyline ? shape.getBounds() : (shape as L.CircleMarker).getLatLng())
  for (const shape of all.filter(isCovered).sort((a, b) => sizeOf(b) - sizeOf(a))) shape.bringToFront()
}

function sizeOf(shape: L.Path): number {
  if (isArea(shape)) return shape.getBounds().getEast() - shape.getBounds().getWest()
  return shape instanceof L.Polyline ? -1 : -2
}
