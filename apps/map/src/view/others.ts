/** Shares this user's cursor, and shows the cursors, selections and unfinished gestures of the others. */
import * as L from 'leaflet'
import type { Editor } from '../editor.ts'
import { edited } from '../model/edits.ts'
import { layerOf } from '../model/schema.ts'
import type { Visitor } from '../model/visitors.ts'
import { h, oncePerFrame } from '../ui/dom.ts'
import { icon } from '../ui/icons.ts'
import { marker, shapesOf, toLatLng, toPosition } from './shapes.ts'
import { addPane } from './view.ts'

export function showOthers(editor: Editor, view: L.Map): void {
  const container = view.getContainer()
  const share = (event: PointerEvent) => editor.announce({ cursor: toPosition(view.mouseEventToLatLng(event)) })
  container.addEventListener('pointerdown', share)
  container.addEventListener('pointermove', share)
  container.addEventListener('mouseleave', () => editor.announce({ cursor: undefined }))

  const renderer = L.svg({ pane: addPane(view, 'outlines', 410) })
  const pane = addPane(view, 'cursors', 690)
  const group = L.layerGroup().addTo(view)
  const render = oncePerFrame(() => {
    group.clearLayers()
    for (const visitor of editor.others) {
      const { name, colour, cursor, drag, sketch } = visitor
      const className = `outline person-${colour} ${drag || sketch ? 'is-moving' : ''}`
      for (const shape of shapesOf(outlineOf(editor, visitor), { renderer, className, interactive: false }))
        shape.addTo(group)
      if (cursor)
        marker(toLatLng(cursor), pane, `cursor person-${colour}`, icon('select'), h('span', {}, name)).addTo(group)
    }
  })
  editor.doc.presence.subscribe(render)
  editor.watch(render)
}

function outlineOf({ map, state }: Editor, { selected, drag, sketch }: Visitor) {
  if (sketch) return { type: 'LineString' as const, coordinates: sketch }
  const feature = selected === undefined ? undefined : map.get(selected)
  if (!feature?.geometry || state.hiddenLayers.includes(layerOf(feature))) return null
  return drag ? edited(feature.geometry, drag) : feature.geometry
}
