import type * as L from 'leaflet'
import { initialsOf } from '../../../todo/src/model/people.ts'
import { summarize } from '../../../todo/src/status.ts'
import type { Editor } from '../editor.ts'
import { exportMap, importFiles } from '../files.ts'
import type { Visitor } from '../model/visitors.ts'
import { h, listIn } from './dom.ts'
import { icon, iconButton } from './icons.ts'

export function header(editor: Editor, view: L.Map): HTMLElement {
  const picker = h('input', { type: 'file', multiple: true, hidden: true })
  picker.onchange = () => {
    void importFiles(editor, view, [...(picker.files ?? [])])
    picker.value = ''
  }
  const pick = iconButton('folder', 'Import', () => picker.click())
  editor.watch(() => pick.toggleAttribute('disabled', !editor.canEdit))
  const save = iconButton('download', 'Export', () => exportMap(editor))
  return h('header', {}, h('h1', {}, icon('map'), 'Map'), status(editor), people(editor), picker, pick, save)
}

function status(editor: Editor): HTMLElement {
  const { doc } = editor
  const element = h('p', { role: 'status' })
  const render = () => {
    const { kind, text } = summarize(doc.status, doc.access)
    const label = kind === 'good' && !editor.canEdit ? 'View only' : text
    element.className = `status is-${kind}`
    element.ariaBusy = String(doc.status.durable > 0)
    if (element.textContent !== label) element.textContent = label
  }
  doc.onStatus(render)
  editor.watch(render)
  return element
}

function people(editor: Editor): HTMLElement {
  const list = h('ul', { className: 'people', ariaLabel: 'People on this map' })
  const show = listIn(list, ({ name, colour }: Visitor) =>
    h('li', { className: `person-${colour}`, title: name, ariaLabel: name }, initialsOf(name)),
  )
  const render = () => show([editor.me, ...editor.others].map(({ name, colour }) => ({ name, colour })))
  editor.doc.presence.subscribe(render)
  render()
  return list
}
