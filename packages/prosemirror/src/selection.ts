/** Converts between rich text offsets and editor positions. */
import type { Node } from 'prosemirror-model'
import type { Selection } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import { attached } from './editor/attachment.ts'

/** A ProseMirror selection, or just a range of editor positions. */
type Selected = Pick<Selection, 'from' | 'to'> & Partial<Pick<Selection, 'ranges'>>

/** Returns the selection's start and end positions within each text block, in ascending order. */
function endsInText(doc: Node, selection: Selected): number[] {
  const ends: number[] = []
  for (const { from, to } of selection.ranges?.map(({ $from, $to }) => ({ from: $from.pos, to: $to.pos })) ?? [
    selection,
  ]) {
    ends.push(from, to)
    doc.nodesBetween(from, Math.min(to, doc.content.size), ({ isTextblock, nodeSize }, at) => {
      if (isTextblock) ends.push(Math.max(from, at + 1), Math.min(to, at + nodeSize - 1))
      return !isTextblock
    })
  }
  return ends.sort((a, b) => a - b)
}

/**
 * Returns the selection as a range of rich text offsets, or undefined until the document is ready. The range is empty
 * for a block without text. Requires `richTextPlugin` in the editor.
 */
export function selectedText(
  view: EditorView,
  selection: Selected = view.state.selection,
): { readonly from: number; readonly to: number } | undefined {
  const editor = attached.get(view)
  if (!editor?.isReady) return undefined
  const { shown, binding } = editor
  if (selection.from === 0 && selection.to === binding.doc.content.size) return { from: 0, to: shown.length }
  const units = endsInText(binding.doc, selection).flatMap((position) => binding.unitAt(shown, position) ?? [])
  return { from: units[0] ?? 0, to: units.at(-1) ?? 0 }
}

/**
 * Converts a rich text offset to an editor position, for example for a decoration. Returns undefined until the document
 * is ready. Requires `richTextPlugin` in the editor.
 */
export function editorPosition(view: EditorView, position: number): number | undefined {
  const editor = attached.get(view)
  return editor?.isReady ? editor.binding.positionOf(editor.shown, position) : undefined
}
