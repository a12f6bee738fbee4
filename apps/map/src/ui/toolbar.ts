import type { Editor, Tool } from '../editor.ts'
import { button, h } from './dom.ts'
import { iconButton } from './icons.ts'

const TOOLS: Record<Tool, { readonly label: string; readonly hint: string }> = {
  select: { label: 'Select', hint: 'Drag the shape or a vertex. Drag a small dot to add one.' },
  point: { label: 'Point', hint: 'Choose a place for the point.' },
  linestring: { label: 'Line', hint: 'Place vertices. Choose the last one again to finish.' },
  polygon: { label: 'Polygon', hint: 'Place vertices. Choose the first one again to finish.' },
}

export function toolbar(editor: Editor): HTMLElement {
  const tools = (Object.keys(TOOLS) as Tool[]).map((tool) => {
    const element = iconButton(tool, TOOLS[tool].label, () => editor.select(undefined, tool))
    editor.watch(() => {
      element.ariaPressed = String(editor.state.tool === tool)
    })
    return element
  })
  const undo = iconButton('undo', 'Undo', () => editor.history.undo())
  const redo = iconButton('redo', 'Redo', () => editor.history.redo())
  const bar = h('fieldset', { className: 'toolbar', ariaLabel: 'Tools' }, ...tools, h('hr'), undo, redo)
  const render = () => {
    bar.disabled = !editor.canEdit
    undo.disabled = !editor.history.canUndo
    redo.disabled = !editor.history.canRedo
  }
  editor.watch(render)
  editor.doc.onStatus(render)
  return bar
}

/** Says what the user can do next. */
export function hint(editor: Editor): HTMLElement {
  const text = h('p')
  const remove = button('Delete vertex', () => editor.deleteSelection())
  editor.watch(() => {
    remove.hidden = !editor.canRemoveVertex
    text.textContent = remove.hidden && editor.canEdit ? hintFor(editor) : ''
  })
  return h('div', { className: 'hint' }, text, remove)
}

function hintFor({ state, feature, map }: Editor): string {
  if (feature?.geometry?.type === 'Point') return 'Drag the point to move it.'
  if (state.tool !== 'select' || feature?.geometry) return TOOLS[state.tool].hint
  return map.size === 0 ? 'Draw something, or drop a GeoJSON file here.' : ''
}
