/** Builds elements. Strings become text nodes, so users' text is never read as HTML. */
export function h<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]> = {},
  ...children: (Node | string | false)[]
): HTMLElementTagNameMap[Tag] {
  const element = Object.assign(document.createElement(tag), properties)
  element.append(...children.filter((child) => child !== false))
  return element
}

export function button(label: string, run: () => void, className = ''): HTMLButtonElement {
  return h('button', { type: 'button', className, onclick: () => void run() }, label)
}

export function form(submit: () => void, ...children: Node[]): HTMLFormElement {
  const onsubmit = (event: Event) => {
    event.preventDefault()
    submit()
  }
  return h('form', { onsubmit }, ...children)
}

/** Returns a function that shows items in `parent`. Unchanged items keep their elements, and so the focus. */
export function listIn<Item>(parent: Element, create: (item: Item) => Element): (items: readonly Item[]) => void {
  let shown = new Map<string, Element>()
  return (items) => {
    const next = new Map<string, Element>()
    for (const item of items) {
      const key = JSON.stringify(item)
      next.set(key, shown.get(key) ?? create(item))
    }
    for (const [key, element] of shown) if (!next.has(key)) element.remove()
    for (const [i, element] of [...next.values()].entries()) {
      if (parent.children[i] !== element) parent.insertBefore(element, parent.children[i] ?? null)
    }
    shown = next
  }
}

export function oncePerFrame(run: () => void): () => void {
  let frame = 0
  return () => {
    if (frame !== 0) return
    frame = requestAnimationFrame(() => {
      frame = 0
      run()
    })
  }
}

export const countFeatures = (count: number): string => `${count.toLocaleString('en')} feature${count === 1 ? '' : 's'}`
