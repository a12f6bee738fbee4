/** Leads from the text to a comment or suggestion, and back. */
import { suggestions } from '@joinery/core/suggestions'
import { editorPosition } from '@joinery/prosemirror'
import { shownComments } from '@joinery/tiptap'
import type { Editor, Range } from '@tiptap/core'
import type { Page } from '../model.ts'

function suggestedRanges({ view }: Editor, doc: Page): (Range & { readonly id: string })[] {
  return suggestions(doc.root.body).all.flatMap(({ id, parts }) =>
    parts.flatMap((part) => {
      const [from, to] = [editorPosition(view, part.from), editorPosition(view, part.to)]
      return from === undefined || to === undefined ? [] : [{ id, from, to }]
    }),
  )
}

/** Returns the id of the comment or suggestion that an element of the text belongs to. */
export function noteAt(editor: Editor, doc: Page, target: Element): string | undefined {
  const marked = target.closest<HTMLElement>('[data-comment], [class*="suggested-"]')
  if (!marked || marked.dataset.comment) return marked?.dataset.comment
  const at = editor.view.posAtDOM(marked, 0)
  return suggestedRanges(editor, doc).findLast(({ from, to }) => from <= at && at <= to)?.id
}

/** Selects the text of a comment or suggestion. */
export function selectNote(editor: Editor, doc: Page, note: string): void {
  const isIt = ({ id }: { readonly id: string }): boolean => id === note
  const range = shownComments(editor.state).find(isIt)?.range ?? suggestedRanges(editor, doc).find(isIt)
  if (range) editor.commands.setTextSelection(range)
}

/** Unlike the editor's own scrolling, this needs no focus, and respects the `scroll-margin` that avoids the sheet. */
export function revealSelection({ view, state }: Editor): void {
  const { node } = view.domAtPos(state.selection.from, 1)
  const element = node instanceof Element ? node : node.parentElement
  element?.scrollIntoView({ block: 'nearest' })
}
