/** Renders the items. Rows are reused, so that the user can keep typing while others add and remove items. */
import type { LiveDoc } from 'joinery/client'
import { bindText } from 'joinery/client/browser'
import { type Item, itemOf, itemsOf, removeItem, type schema } from './list.ts'

type ListDoc = LiveDoc<(typeof schema)['fields']>

interface Row {
  readonly element: HTMLElement
  show(item: Item): void
  remove(): void
}

const rows = new Map<string, Row>()

export function showRows(doc: ListDoc, list: HTMLElement, template: HTMLTemplateElement): void {
  const items = itemsOf(doc.root)
  const ids = new Set(items.map(({ id }) => id))
  for (const [id, row] of rows) {
    if (ids.has(id)) continue
    row.remove()
    rows.delete(id)
  }
  for (const [index, item] of items.entries()) {
    const row = rows.get(item.id) ?? newRow(doc, item.id, template)
    rows.set(item.id, row)
    row.show(item)
    const there = list.children[index]
    if (there !== row.element) list.insertBefore(row.element, there ?? null)
  }
}

function newRow(doc: ListDoc, id: string, template: HTMLTemplateElement): Row {
  const element = template.content.firstElementChild?.cloneNode(true) as HTMLElement
  const [done, name, remove] = element.children as unknown as [HTMLInputElement, HTMLInputElement, HTMLButtonElement]
  done.addEventListener('change', () => doc.change((list) => itemOf(list, id)?.done.set(done.checked)))
  remove.addEventListener('click', () => doc.change((list) => removeItem(list, id)))
  const unbind = bindText(name, doc, (list) => itemOf(list, id)?.name)
  return {
    element,
    show(item) {
      done.checked = item.done
      done.ariaLabel = item.name
      remove.ariaLabel = `Remove ${item.name}`
    },
    remove() {
      unbind()
      element.remove()
    },
  }
}
