/** Keeps dragged content up to date. Otherwise a drop would insert the stale slice captured at drag start. */
import type { Selection } from 'prosemirror-state'
import type { Transform } from 'prosemirror-transform'
import type { EditorView } from 'prosemirror-view'

/** ProseMirror sets `node` for a draggable node that is not selected. */
type Drag = NonNullable<EditorView['dragging']> & { readonly node?: Selection | undefined }

/** Calls `dispatch`, then updates the slice of a drag in progress. */
export function keepDragCurrent(view: EditorView, tr: Transform, dispatch: () => void): void {
  const drag: Drag | null = view.dragging
  const former = drag?.node ?? view.state.selection
  dispatch()
  if (!drag?.move) return
  const { doc, selection } = view.state
  const node = drag.node?.map(doc, tr.mapping)
  const present = node ?? selection
  const rangeBefore = tr.before.slice(former.from, former.to)
  const range = doc.slice(present.from, present.to)
  const isSame = present.content().eq(former.content())
  // If the slice was captured without its parent nodes (e.g. by a drag handle), omit them from the new slice too.
  const slice = isSame
    ? drag.slice
    : drag.slice.eq(rangeBefore)
      ? range
      : view.serializeForClipboard(present.content()).slice
  const next: Drag = { ...drag, slice, node }
  view.dragging = next
}
