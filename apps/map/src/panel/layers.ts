import type { Editor } from '../editor.ts'
import { layerOf, paletteOf } from '../model/schema.ts'
import { h, listIn } from '../ui/dom.ts'
import { iconButton } from '../ui/icons.ts'

export function layerList(editor: Editor): HTMLElement {
  const [list, names] = [h('ul', { ariaLabel: 'Layers' }), h('datalist', { id: 'layer-names' })]
  const showRows = listIn(list, ([name, count]: [string, number]) => layerRow(editor, name, count))
  const showNames = listIn(names, (value: string) => h('option', { value }))
  const target = h('input', { placeholder: editor.state.layer, value: editor.state.layer })
  target.setAttribute('list', names.id)
  target.oninput = () => editor.set({ layer: target.value.trim() || target.placeholder })
  editor.watch(() => {
    const counts = new Map<string, number>()
    for (const name of Array.from(editor.map, layerOf)) counts.set(name, (counts.get(name) ?? 0) + 1)
    showRows([...counts])
    showNames([...counts.keys()])
    const colourOf = paletteOf(editor.map)
    for (const box of list.querySelectorAll('input')) {
      box.checked = !editor.state.hiddenLayers.includes(box.value)
      box.style.accentColor = colourOf(box.value)
    }
    for (const control of [target, ...list.querySelectorAll('button')]) control.disabled = !editor.canEdit
  })
  const choice = h('div', { className: 'property' }, h('label', {}, h('span', {}, 'Draw into'), target))
  return h('section', {}, h('h2', {}, 'Layers'), list, choice, names)
}

function layerRow(editor: Editor, name: string, count: number): HTMLElement {
  const box = h('input', { type: 'checkbox', value: name })
  box.onchange = () => editor.showLayer(name, box.checked)
  const remove = () =>
    editor.change((map) => {
      for (const feature of map) if (layerOf(feature) === name) map.delete(feature)
    })
  const label = h(
    'label',
    { className: 'row' },
    box,
    h('span', {}, name || 'No layer'),
    h('small', {}, count.toLocaleString('en')),
  )
  return h('li', { className: 'row' }, label, iconButton('trash', `Delete layer ${name}`, remove))
}
