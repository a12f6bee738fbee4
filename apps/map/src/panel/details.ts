/** The layer and properties of the selected feature. */
import type { JsonValue } from '@joinery/core'
import type { Editor } from '../editor.ts'
import { layerOf, titleOf } from '../model/schema.ts'
import { parseValue, VALUE_TYPES, type ValueType } from '../model/values.ts'
import { form, h, listIn } from '../ui/dom.ts'
import { iconButton } from '../ui/icons.ts'
import { Field } from './field.ts'

export function details(editor: Editor): HTMLElement {
  const holder = h('div')
  let shown: ReturnType<typeof detailsOf> | undefined
  editor.watch(() => {
    const { selected } = editor.state
    if (selected !== shown?.key) {
      shown?.close()
      shown = selected === undefined ? undefined : detailsOf(editor, selected)
      if (shown) holder.appendChild(shown.element).scrollIntoView({ block: 'nearest' })
    }
    shown?.render()
  })
  return holder
}

function detailsOf(editor: Editor, key: string) {
  const write = (name: string, value: JsonValue | undefined) => editor.update(key, { properties: { [name]: value } })
  const fields = new Map<string, Field>()
  const layer = new Field(editor.undo, (name) => editor.amend(key, { layer: String(name).trim() || undefined }))
  const [title, rows] = [h('h2'), h('div')]
  const showRows = listIn(rows, (name: string) => {
    const field = new Field(editor.undo, (value) => editor.amend(key, { properties: { [name]: value } }))
    fields.set(name, field)
    return row(
      name,
      field,
      iconButton('close', `Remove ${name}`, () => write(name, undefined)),
    )
  })
  const remove = iconButton('trash', 'Delete feature', () => editor.change((map) => map.delete(key)))
  const element = h(
    'fieldset',
    { className: 'details', ariaLabel: 'Selected feature' },
    h('div', { className: 'row' }, title, remove),
    row('Layer', layer),
    rows,
    newProperty(write, (name) => Object.hasOwn(editor.map.get(key)?.properties ?? {}, name)),
  )

  function render(): void {
    const feature = editor.map.get(key)
    element.hidden = feature === undefined && ![layer, ...fields.values()].some(({ isEditing }) => isEditing)
    element.disabled = !editor.canEdit
    title.textContent = feature ? titleOf(feature) : 'Deleted feature'
    if (feature === undefined) return
    const values = new Map(Object.entries(feature.properties ?? {}))
    // Rows keep their order, because moving one would take its focus.
    const names = [...new Set([...fields.keys(), ...values.keys()])]
    showRows(names.filter((name) => values.has(name) || fields.get(name)?.isEditing))
    for (const [name, value] of values) fields.get(name)?.show(value)
    layer.show(layerOf(feature))
  }

  function close(): void {
    for (const field of [layer, ...fields.values()]) field.finish()
    element.remove()
  }
  return { key, element, render, close }
}

function row(name: string, field: Field, ...buttons: Node[]): HTMLElement {
  return h(
    'div',
    { className: 'property' },
    h('label', {}, h('span', { title: name }, name), field.element),
    ...buttons,
  )
}

function newProperty(write: (name: string, value: JsonValue) => void, exists: (name: string) => boolean): HTMLElement {
  const name = h('input', { ariaLabel: 'Property name', placeholder: 'Name', required: true, autocapitalize: 'off' })
  const value = h('input', { ariaLabel: 'Property value', placeholder: 'Value' })
  const type = h('select', { ariaLabel: 'Property type' }, ...VALUE_TYPES.map((each) => h('option', {}, each)))
  const add = () => {
    const parsed = parseValue(value.value, type.value as ValueType)
    name.setCustomValidity(exists(name.value) ? 'This property already exists. Edit it above.' : '')
    value.setCustomValidity('advice' in parsed ? parsed.advice : '')
    if (!element.reportValidity() || 'advice' in parsed) return
    write(name.value, parsed.value)
    element.reset()
    name.focus()
  }
  const element = form(add, name, value, type, h('button', {}, 'Add'))
  // `add` validates afresh, since the property may have been removed meanwhile.
  element.noValidate = true
  element.oninput = () => {
    for (const input of [name, value]) input.setCustomValidity('')
  }
  return h('details', {}, h('summary', {}, 'Add a property'), element)
}
