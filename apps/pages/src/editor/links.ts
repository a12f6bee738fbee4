/** Links are typed as `[text](address)`, and opened by a click. */
import { Extension, InputRule } from '@tiptap/core'
import { Plugin } from '@tiptap/pm/state'
import type { EditorView } from '@tiptap/pm/view'
import { go, pageAt } from '../route.ts'

/** Anything without a known scheme is taken for a web address, so no script becomes a link. */
export const hrefOf = (typed: string): string => (/^(https?:|mailto:|\/|#)/i.test(typed) ? typed : `https://${typed}`)

export const Links = Extension.create({
  name: 'links',
  addInputRules: () => [
    new InputRule({
      find: /(?<!\S)\[([^[\]]+)]\(([^\s()]+)\)$/,
      handler({ state: { tr, schema }, range, match: [, text = '', address = ''] }) {
        tr.replaceWith(range.from, range.to, schema.text(text, [schema.mark('link', { href: hrefOf(address) })]))
      },
    }),
  ],
  addProseMirrorPlugins: () => [new Plugin({ props: { handleDOMEvents: { click: follow } } })],
})

function follow(_: EditorView, event: MouseEvent): boolean {
  const link = (event.target as Element).closest('a')
  if (!link) return false
  event.preventDefault()
  // TipTap renders an unsafe address as an empty one. Dragging over a link selects its words.
  if (!link.getAttribute('href') || getSelection()?.isCollapsed === false) return false
  const page = link.origin === location.origin && link.hash === '' ? pageAt(link.pathname) : undefined
  if (page === undefined || event.ctrlKey || event.metaKey) window.open(link.href, '_blank', 'noopener')
  else go(page)
  return true
}
