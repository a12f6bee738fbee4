/** Keeps comment threads in the editor state, and decorates those whose text has no comment mark. */
import { type EditorState, Plugin, PluginKey, type PluginView } from '@tiptap/pm/state'
import { Decoration, DecorationSet, type EditorView } from '@tiptap/pm/view'
import { type CollaborationOptions, documentOf, textOf, threadsOf } from '../options.ts'
import { highlightOf } from './mark.ts'
import { type Located, locate, mapThreads, NO_THREADS, type ShownThread } from './shown.ts'

interface State {
  readonly located: Located
  readonly decorations: DecorationSet
}

const key = new PluginKey<State>('joinery-comments')

/** Returns the open threads in document order. A new thread appears in a later transaction, once it is stored. */
export const shownComments = (state: EditorState): readonly ShownThread[] =>
  (key.getState(state)?.located ?? NO_THREADS).threads

export function commentsPlugin(options: CollaborationOptions): Plugin<State> {
  return new Plugin<State>({
    key,
    state: {
      init: () => ({ located: NO_THREADS, decorations: DecorationSet.empty }),
      apply: (tr, state) =>
        tr.getMeta(key) ?? {
          located: mapThreads(state.located, tr),
          decorations: state.decorations.map(tr.mapping, tr.doc),
        },
    },
    props: { decorations: (state) => key.getState(state)?.decorations },
    view: (view) => follow(view, options),
  })
}

function follow(view: EditorView, options: CollaborationOptions): PluginView {
  const doc = documentOf(options)
  let isStale = false
  const refreshSoon = (): void => {
    isStale = true
    queueMicrotask(() => {
      // Wait while composing: browsers end an IME composition when the surrounding text is redrawn.
      if (!isStale || view.isDestroyed || (view.composing && view.editable) || doc.isReady === false) return
      isStale = false
      refresh(view, options)
    })
  }
  Promise.resolve(doc.ready).then(refreshSoon, () => {
    // Ignore load errors: `richTextPlugin` passes them to `onError`.
  })
  return {
    update(_, before) {
      if (isStale || before.doc !== view.state.doc) refreshSoon()
    },
    destroy: doc.subscribe(refreshSoon),
  }
}

function refresh(view: EditorView, options: CollaborationOptions): void {
  const [text, threads] = [textOf(options), threadsOf(options)]
  const located = text && threads ? locate(view, text, threads.toJSON()) : NO_THREADS
  const highlights = located.threads.flatMap(({ id, range }) =>
    range && !located.marked.includes(id) ? [Decoration.inline(range.from, range.to, highlightOf(id))] : [],
  )
  const before = key.getState(view.state)
  const isDrawn = before?.decorations.find().length === highlights.length
  if (isDrawn && JSON.stringify(before.located) === JSON.stringify(located)) return
  view.dispatch(view.state.tr.setMeta(key, { located, decorations: DecorationSet.create(view.state.doc, highlights) }))
}
