/** Draws new features with Terra Draw, which holds a shape only until it is finished. */
import * as L from 'leaflet'
import {
  TerraDraw,
  TerraDrawLineStringMode,
  TerraDrawModeUndoRedo,
  TerraDrawPointMode,
  TerraDrawPolygonMode,
} from 'terra-draw'
import { TerraDrawLeafletAdapter } from 'terra-draw-leaflet-adapter'
import type { Editor, History } from '../editor.ts'
import { pathsOf } from '../model/vertices.ts'
import { h } from '../ui/dom.ts'
import { DECIMALS } from '../view/shapes.ts'
import { addPane } from '../view/view.ts'
import { nearestIn, WORLD } from '../view/world.ts'

/** Keeps a sketch within the 4,096 bytes of presence. */
const SKETCH_VERTICES_MAX = 120
const INK = '#2b6b5a'

export function enableDrawing(editor: Editor, view: L.Map): void {
  const draw = createTerraDraw(view)
  const history = historyOf(draw)
  draw.on('history', () => editor.set({}))
  draw.on('change', () => {
    const shape = draw.getSnapshot().find(({ geometry }) => geometry.type !== 'Point')
    const sketch = shape && history
    if (sketch !== editor.state.sketch) editor.set({ sketch })
    editor.announce({ sketch: pathsOf(shape?.geometry ?? null)[0]?.positions.slice(-SKETCH_VERTICES_MAX) })
  })
  draw.on('finish', (id) => {
    const geometry = draw.getSnapshotFeature(id)?.geometry
    if (geometry === undefined) return
    const { layer } = editor.state
    editor.change((map) => editor.select(map.add({ geometry, layer, properties: { name: '' } })))
    editor.showLayer(layer)
  })
  editor.watch(() => {
    const mode = editor.state.tool === 'select' ? 'static' : editor.state.tool
    if (draw.getMode() === mode) return
    view.getContainer().classList.toggle('is-drawing', mode !== 'static')
    draw.setMode(mode)
    draw.clear()
    editor.set({ sketch: undefined })
    editor.announce({ sketch: undefined })
  })
}

function historyOf(draw: TerraDraw): History {
  return {
    canUndo: true,
    get canRedo() {
      return draw.canRedo()
    },
    undo: () => draw.undo(),
    redo: () => draw.redo(),
  }
}

function createTerraDraw(view: L.Map): TerraDraw {
  const adapter = new TerraDrawLeafletAdapter({ lib: L, map: view, coordinatePrecision: DECIMALS })
  // The adapter orders its panes with inline style sheets, which the content security policy forbids.
  const createPaneStyleSheet = (name: string, level: number) => {
    if (!view.getPane(name)) addPane(view, name, 600 + level)
    return h('style')
  }
  const getLngLatFromEvent = (event: MouseEvent) => nearestIn(WORLD, view.mouseEventToLatLng(event))
  // A double click that finishes a shape must not zoom.
  Object.assign(adapter, { createPaneStyleSheet, getLngLatFromEvent, setDoubleClickToZoom: () => {} })
  const modes = [
    new TerraDrawPointMode({ styles: { pointColor: INK } }),
    new TerraDrawLineStringMode({ pointerDistance: 20, styles: { lineStringColor: INK, closingPointColor: INK } }),
    new TerraDrawPolygonMode({
      pointerDistance: 20,
      styles: { fillColor: INK, outlineColor: INK, closingPointColor: INK },
    }),
  ]
  const draw = new TerraDraw({ adapter, modes, undoRedo: { modeLevel: new TerraDrawModeUndoRedo() } })
  draw.start()
  return draw
}
