/** Lists deleted features, whoever deleted them, and restores them. */
import type * as L from 'leaflet'
import type { Editor } from '../editor.ts'
import { titleOf } from '../model/schema.ts'
import { button, countFeatures, h, listIn } from '../ui/dom.ts'
import { matching, ROWS_MAX, reveal } from './feature-list.ts'

export function deletedList(editor: Editor, view: L.Map): HTMLElement {
  const search = h('input', { type: 'search', ariaLabel: 'Search deleted features', placeholder: 'Search' })
  const [summary, list] = [h('summary'), h('ul', { ariaLabel: 'Deleted' })]
  const element = h('section', {}, h('details', {}, summary, search, list))
  const restore = (key: string) => {
    editor.change((map) => map.restore(key))
    reveal(editor, view, key)
  }
  const show = listIn(list, ([key, title]: [string, string]) => {
    const action = Object.assign(
      button('Restore', () => restore(key)),
      { ariaLabel: `Restore ${title}` },
    )
    return h('li', { className: 'row' }, h('span', {}, title), action)
  })
  const render = () => {
    const deleted = editor.map.deleted()
    element.hidden = deleted.length === 0 || !editor.canEdit
    summary.textContent = `Deleted: ${countFeatures(deleted.length)}`
    const found = deleted.filter(matching(search.value)).slice(0, ROWS_MAX)
    show(found.map((feature) => [editor.map.keyOf(feature) as string, titleOf(feature)]))
  }
  search.oninput = render
  editor.watch(render)
  return element
}
