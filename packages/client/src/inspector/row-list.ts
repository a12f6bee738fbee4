/** Displays rows a page at a time. Updates reuse elements, so focus and expanded rows are preserved. */
import { element, setText } from './dom.ts'
import type { Row, Rows } from './rows.ts'

const PAGE = 50

export class RowList {
  readonly #list = element('ul')
  readonly #more = element('button', { class: 'more', hidden: '' })
  readonly element: HTMLElement = element('div', { class: 'rows' }, this.#list, this.#more)
  readonly #views = new Map<string, RowView>()
  readonly #render: () => void
  #limit = PAGE

  /** @param render updates the whole tree. Rows are never kept, since they go stale with the next edit. */
  constructor(render: () => void) {
    this.#render = render
    this.#more.addEventListener('click', () => {
      this.#limit += PAGE
      render()
    })
  }

  update(rows: Rows): void {
    const shown = firstByKey(rows, this.#limit)
    for (const [key, view] of this.#views) {
      if (shown.has(key)) continue
      view.element.remove()
      this.#views.delete(key)
    }
    let next = this.#list.firstChild
    for (const [key, row] of shown) {
      const view = this.#views.get(key) ?? new RowView(row, this.#render)
      this.#views.set(key, view)
      view.update(row)
      if (view.element === next) next = next.nextSibling
      else this.#list.insertBefore(view.element, next)
    }
    this.#more.hidden = rows.length <= this.#limit
    setText(this.#more, this.#more.hidden ? '' : `Show more of ${rows.length.toLocaleString('en')}`)
  }
}

function firstByKey(rows: Rows, limit: number): Map<string, Row> {
  const byKey = new Map<string, Row>()
  for (let index = 0; index < Math.min(limit, rows.length); index += 1) {
    const row = rows.at(index) as Row
    byKey.set(`${row.children ? 'branch' : 'leaf'} ${row.key ?? row.name}`, row)
  }
  return byKey
}

class RowView {
  readonly #name = element('b')
  readonly #text = element('span')
  readonly #line: HTMLElement
  readonly element: HTMLElement
  /** Defined while the row is expanded. */
  #children: RowList | undefined

  constructor({ name, children, isOpen }: Row, render: () => void) {
    this.#line = element(children ? 'button' : 'p', { class: 'row' }, this.#name, name && ' ', this.#text)
    this.element = element('li', {}, this.#line)
    if (children === undefined) return
    this.#show(isOpen ? new RowList(render) : undefined)
    this.#line.addEventListener('click', () => {
      this.#show(this.#children ? undefined : new RowList(render))
      render()
    })
  }

  update({ name, text, isError = false, children }: Row): void {
    setText(this.#name, name)
    setText(this.#text, text)
    this.#text.classList.toggle('error', isError)
    if (children) this.#children?.update(children())
  }

  #show(children: RowList | undefined): void {
    this.#children?.element.remove()
    this.#children = children
    if (children) this.element.append(children.element)
    this.#line.setAttribute('aria-expanded', `${children !== undefined}`)
  }
}
