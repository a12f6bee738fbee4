/** Reads the caret from the DOM. Browsers report caret moves asynchronously, so an editor update could revert one. */
import { TextSelection } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import { isComposing } from './composition.ts'

/** Copies the DOM selection into the editor state. Call this before applying a remote update. */
export function readCaret(view: EditorView): void {
  const { state, root } = view
  if (!(state.selection instanceof TextSelection) || isComposing(view) || !view.hasFocus?.()) return
  const { anchorNode, anchorOffset, focusNode, focusOffset } = (root as Document).getSelection?.() ?? {}
  if (!anchorNode || !focusNode || !view.dom.contains(anchorNode) || !view.dom.contains(focusNode)) return
  const [anchor, head] = [view.posAtDOM(anchorNode, anchorOffset ?? 0), view.posAtDOM(focusNode, focusOffset ?? 0)]
  if (anchor === state.selection.anchor && head === state.selection.head) return
  const selection = TextSelection.between(state.doc.resolve(anchor), state.doc.resolve(head))
  if (!selection.eq(state.selection)) view.dispatch(state.tr.setSelection(selection))
}
