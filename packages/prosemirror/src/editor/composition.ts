/** Follows the compositions of an input method, during which an editor can be behind the text and ahead of it. */
import type { EditorView } from 'prosemirror-view'

/** ProseMirror reads the page 20 ms after the end of a composition. */
const COMPOSED_MS = 50

/** The first comes before the client saves for the last time, but phones do not send it. */
const EXITS = ['beforeunload', 'pagehide']

/** A view that becomes read-only misses the end of its composition, and reports it until the next click or key. */
const abandoned = new WeakSet<EditorView>()

const exitListeners = new WeakMap<EditorView, () => void>()

export function isComposing(view: EditorView): boolean {
  if (view.composing && view.editable === false) abandoned.add(view)
  return view.composing && !abandoned.has(view)
}

/** @param onExit is called if the user leaves the page before the composition has ended. */
export function beginComposition(view: EditorView, onExit: () => void): void {
  abandoned.delete(view)
  ignoreExit(view)
  exitListeners.set(view, onExit)
  // Only while composing, since `beforeunload` can keep a page out of the back/forward cache.
  for (const type of EXITS) view.dom.ownerDocument.defaultView?.addEventListener(type, onExit)
}

/** @param onEnd is called when the view has the result. */
export function endComposition(view: EditorView, onEnd: () => void): void {
  setTimeout(() => {
    if (!isComposing(view)) ignoreExit(view)
    onEnd()
  }, COMPOSED_MS)
}

export function ignoreExit(view: EditorView): void {
  const listener = exitListeners.get(view)
  if (listener) for (const type of EXITS) view.dom.ownerDocument.defaultView?.removeEventListener(type, listener)
}
