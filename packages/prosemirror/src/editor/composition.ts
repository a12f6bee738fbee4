/** Tracks IME compositions, during which the editor and the stored text can each have changes the other lacks. */
import type { EditorView } from 'prosemirror-view'

/** How long to wait after a composition ends. Must exceed the 20 ms that ProseMirror waits before reading the DOM. */
const COMPOSED_MS = 50

/** Page exit events. `beforeunload` precedes the client's final save; `pagehide` covers mobile browsers. */
const EXITS = ['beforeunload', 'pagehide']

/** Views that became read-only during a composition. Their `composing` stays true until the next click or key. */
const abandoned = new WeakSet<EditorView>()

const exitListeners = new WeakMap<EditorView, () => void>()

export function isComposing(view: EditorView): boolean {
  if (view.composing && view.editable === false) abandoned.add(view)
  return view.composing && !abandoned.has(view)
}

/** @param onExit called if the user leaves the page during the composition. */
export function beginComposition(view: EditorView, onExit: () => void): void {
  abandoned.delete(view)
  ignoreExit(view)
  exitListeners.set(view, onExit)
  // Listen only while composing, since a `beforeunload` listener can keep a page out of the back/forward cache.
  for (const type of EXITS) view.dom.ownerDocument.defaultView?.addEventListener(type, onExit)
}

/** @param onEnd called once the view contains the composed text. */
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
