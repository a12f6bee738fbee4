/** Shows the selected feature above the others, with handles to drag. */
import * as L from 'leaflet'
import type { Editor } from '../editor.ts'
import { edited } from '../model/edits.ts'
import { layerOf, paletteOf } from '../model/schema.ts'
import { oncePerFrame } from '../ui/dom.ts'
import { marker, shapesOf } from '../view/shapes.ts'
import { addPane, boundsOf } from '../view/view.ts'
import { type Drag, drop, editOf } from './drag.ts'
import { type Handle, handlesOf } from './handles.ts'
import { trackPointer } from './pointer.ts'

export function showSelection(editor: Editor, view: L.Map, selectAt: (event: MouseEvent) => void): void {
  const renderer = L.svg({ pane: addPane(view, 'selection', 420) })
  const pane = addPane(view, 'handles', 430)
  const captor = view.getPane(pane) as HTMLElement
  const group = L.layerGroup().addTo(view)
  let drag: Drag | undefined
  for (const name of [pane, 'selection'])
    view.getPane(name)?.addEventListener('click', (event) => event.stopPropagation())

  function press(start: PointerEvent, handle?: Handle): void {
    if (start.button !== 0 || !start.isPrimary) return
    const from = view.mouseEventToLatLng(start)
    view.dragging.disable()
    editor.set({ vertex: handle?.vertex })
    trackPointer(captor, start, {
      move(event) {
        drag = { kind: handle?.kind ?? 'translate', from, to: view.mouseEventToLatLng(event) }
        render()
      },
      end(outcome) {
        const finished = drag
        drag = undefined
        view.dragging.enable()
        editor.announce({ drag: undefined })
        if (outcome === 'drop' && finished) drop(editor, finished)
        if (outcome === 'tap' && !handle) selectAt(start)
        if (outcome !== 'tap' || handle?.kind !== 'move' || editor.feature?.geometry?.type === 'Point')
          editor.set({ vertex: undefined })
      },
    })
  }

  const render = oncePerFrame(() => {
    group.clearLayers()
    const { feature, state, canEdit } = editor
    if (!feature?.geometry || state.hiddenLayers.includes(layerOf(feature))) return
    const addGrip = (layer: L.Path | L.Marker, handle?: Handle) =>
      layer
        .addTo(group)
        .getElement()
        ?.addEventListener('pointerdown', (event) => {
          // For one frame after a change, a handle may refer to another vertex.
          if (editor.feature === feature) press(event as PointerEvent, handle)
        })
    const edit = drag && editOf(editor, drag)
    if (drag) editor.announce({ drag: edit })
    const geometry = edit ? edited(feature.geometry, edit) : feature.geometry
    const style = { renderer, color: paletteOf(editor.map)(layerOf(feature)), weight: 4, interactive: false }
    const shapes = shapesOf(geometry, style).map((shape) => shape.addTo(group))
    if (!canEdit || shapes.length === 0) return
    // A shape that fills the view would leave no place to pan.
    if (!drag && !boundsOf([feature]).contains(view.getBounds())) {
      for (const shape of shapesOf(geometry, { ...style, className: 'grip' })) addGrip(shape)
    }
    for (const handle of handlesOf(geometry, view)) {
      const isActive = !drag && handle.vertex.path === state.vertex?.path && handle.vertex.index === state.vertex.index
      addGrip(marker(handle.place, pane, `handle is-${handle.kind} ${isActive ? 'is-active' : ''}`), handle)
    }
  })
  editor.watch(render)
  view.on('moveend', render)
}
