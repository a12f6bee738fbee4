/** Finds features by their properties. It also reaches those without a location, and needs no pointer. */
import type { Feature } from '@joinery/core/geojson'
import type * as L from 'leaflet'
import type { Editor } from '../editor.ts'
import { layerOf, titleOf } from '../model/schema.ts'
import { formatValue } from '../model/values.ts'
import { countFeatures, h, listIn } from '../ui/dom.ts'
import { zoomTo } from '../view/view.ts'

export const ROWS_MAX = 20

export function featureList(editor: Editor, view: L.Map): HTMLElement {
  const search = h('input', { type: 'search', ariaLabel: 'Search features', placeholder: 'Search' })
  const [list, total] = [h('ul', { className: 'features', ariaLabel: 'Features' }), h('small')]
  const show = listIn(list, ([key, title, layer]: [string, string, string]) =>
    h(
      'li',
      {},
      h(
        'button',
        { className: 'row', onclick: () => reveal(editor, view, key) },
        h('span', {}, title),
        h('small', {}, layer),
      ),
    ),
  )
  const render = () => {
    const matches = matching(search.value)
    const found = editor.map.entries().filter(([, feature]) => matches(feature))
    show(found.slice(0, ROWS_MAX).map(([key, feature]) => [key, titleOf(feature), layerOf(feature)]))
    total.textContent = (found.length > ROWS_MAX ? `${ROWS_MAX} of ` : '') + countFeatures(found.length)
  }
  search.oninput = render
  editor.watch(render)
  return h('section', {}, h('div', { className: 'row' }, h('h2', {}, 'Features'), total), search, list)
}

export function matching(search: string): (feature: Feature) => boolean {
  const query = search.trim().toLowerCase()
  return (feature) => query === '' || textOf(feature).includes(query)
}

function textOf(feature: Feature): string {
  return [titleOf(feature), layerOf(feature), ...Object.values(feature.properties ?? {})]
    .map(formatValue)
    .join('\n')
    .toLowerCase()
}

/** Selects a feature and brings it into view. */
export function reveal(editor: Editor, view: L.Map, key: string): void {
  editor.select(key)
  if (editor.feature === undefined) return
  editor.showLayer(layerOf(editor.feature))
  zoomTo(view, [editor.feature])
}
