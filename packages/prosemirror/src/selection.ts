/** Positions of a rich text, and where they are in its editor. */
import type { Selection } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import { attached } from './editor/attachment.ts'

/** Answers the selected part of the text; undefined until the document is open. It needs `richTextPlugin` in the editor. */
export function selectedText(
  view: EditorView,
  { from, to }: Pick<Selection, 'from' | 'to'> = view.state.selection,
): { readonly from: number; readonly to: number } | undefined {
  const editor = attached.get(view)
  if (!editor?.isReady) return undefined
  const { shown, binding } = editor
  // Between blocks, as where everything is selected, there are no units.
  return { from: binding.unitAt(shown, from) ?? 0, to: binding.unitAt(shown, to) ?? shown.length }
}

/**
 * Answers where a position of the rich text is in the editor, as a decoration needs it; undefined until the document is open. It needs `richTextPlugin` in the
 * editor.
 */
export function editorPosition(view: EditorView, position: number): number | undefined {
  const editor = attached.get(view)
  return editor?.isReady ? editor.binding.positionOf(editor.shown, position) : undefined
}
