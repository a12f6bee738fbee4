/** The sidebar. On a phone, it is a sheet below the map. */
import type * as L from 'leaflet'
import type { Editor } from '../editor.ts'
import { button, countFeatures, h } from '../ui/dom.ts'
import { icon } from '../ui/icons.ts'
import { deletedList } from './deleted.ts'
import { details } from './details.ts'
import { featureList } from './feature-list.ts'
import { layerList } from './layers.ts'
import { refusals } from './refusals.ts'
import { review } from './review.ts'
import { tileSettings } from './tiles.ts'

export function panel(editor: Editor, view: L.Map): HTMLElement {
  const summary = h('span')
  const flip = () => toggle.setAttribute('aria-expanded', String(toggle.ariaExpanded !== 'true'))
  const toggle: HTMLElement = Object.assign(button('', flip, 'sheet-toggle'), { ariaExpanded: 'false' })
  toggle.append(summary, h('small', {}, 'To review'), icon('chevron'))
  const sections = [
    details(editor),
    review(editor, view),
    layerList(editor),
    featureList(editor, view),
    deletedList(editor, view),
    tileSettings(view),
  ]
  editor.watch(() => {
    summary.textContent = editor.feature ? 'Properties and layers' : `Layers and ${countFeatures(editor.map.size)}`
  })
  return h('aside', {}, refusals(editor), toggle, h('div', { className: 'sections' }, ...sections))
}
