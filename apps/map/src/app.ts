/** Puts the page together. */
import { enableDrawing } from './editing/drawing.ts'
import { showSelection } from './editing/selection.ts'
import type { Editor } from './editor.ts'
import { enableDropping } from './files.ts'
import { panel } from './panel/panel.ts'
import { h } from './ui/dom.ts'
import { header } from './ui/header.ts'
import { enableShortcuts } from './ui/shortcuts.ts'
import { hint, toolbar } from './ui/toolbar.ts'
import { showBackground } from './view/background.ts'
import { showFeatures } from './view/features.ts'
import { showOthers } from './view/others.ts'
import { createView } from './view/view.ts'

export function showApp(editor: Editor): void {
  const container = h('section', { className: 'map', ariaLabel: 'Map' })
  const main = h('main', {}, toolbar(editor), container, hint(editor))
  document.body.append(main)
  const view = createView(container, editor)
  main.before(header(editor, view))
  main.after(panel(editor, view))
  showBackground(view).catch(reportError)
  const selectAt = showFeatures(editor, view)
  showSelection(editor, view, selectAt)
  showOthers(editor, view)
  enableDrawing(editor, view)
  enableDropping(editor, view)
  enableShortcuts(editor)
}
