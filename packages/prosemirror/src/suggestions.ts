/** Suggestions in an editor: edits that others accept or reject. */
import type { RichText } from '@joinery/core'
import { suggestions } from '@joinery/core/suggestions'
import { type Command, type EditorState, Plugin, PluginKey } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import { aroundEdits, attached, Refusal, type Suggester, suggesting } from './editor/attachment.ts'
import { isComposing } from './editor/composition.ts'
import type { BoundDocument } from './plugin.ts'
import { copyWithout, pasteWithSuggestions, plainText } from './suggestions/clipboard.ts'
import type { SuggestionLook, SuggestionView } from './suggestions/decorations.ts'
import { type Drawing, NOTHING_DRAWN, redraw, type ShownSuggestion } from './suggestions/drawing.ts'
import { keepingSuggestions } from './suggestions/rewritten.ts'
import { suggestEdit } from './suggestions/write.ts'

export type { SuggestionView } from './suggestions/decorations.ts'
export type { ShownSuggestion } from './suggestions/drawing.ts'

export interface SuggestionsOptions {
  /** Who suggests: a name, or an id of the application that is the same for a person on all devices. */
  readonly by: string
  /** Whether edits are suggestions from the beginning. */
  readonly isOn?: boolean
  /** What a read-only editor shows: `marked` (the default), or the text as if all suggestions were `accepted` or `rejected`. */
  readonly show?: SuggestionView
  /** The name of a person, where `by` is an id. */
  readonly nameOf?: (by: string) => string
}

interface State {
  readonly isOn: boolean
  readonly drawing: Drawing
  readonly refused: string | undefined
}

const key = new PluginKey<State>('joinery-suggestions')
/** The browser has ended a composition, and the editor has read it. */
const COMPOSED_MS = 60

/**
 * Shows the suggestions in a rich text, and writes edits as such while `isSuggesting`. It needs `richTextPlugin` in the same editor.
 *
 *     plugins: [richTextPlugin(doc, (root) => root.body), suggestionsPlugin(doc, { by: 'Ada' }), …]
 */
export function suggestionsPlugin<R>(
  doc: BoundDocument<R>,
  { by, isOn = false, show = 'marked', nameOf = (name) => name }: SuggestionsOptions,
): Plugin<State> {
  const look = { show, nameOf }
  return new Plugin<State>({
    key,
    state: {
      init: () => ({ isOn, drawing: NOTHING_DRAWN, refused: undefined }),
      apply(tr, state) {
        const changed = tr.getMeta(key) as Partial<State> | undefined
        const decorations = state.drawing.decorations.map(tr.mapping, tr.doc)
        return { ...state, drawing: { ...state.drawing, decorations }, ...changed }
      },
    },
    props: {
      decorations: (state) => key.getState(state)?.drawing.decorations,
      transformCopied: (slice, view) => copyWithout(show === 'rejected' ? 'insertion' : 'deletion', slice, view),
      clipboardTextSerializer: plainText,
      transformPasted: (slice, view, isPlain) =>
        isPlain || isSuggesting(view.state) ? slice : pasteWithSuggestions(slice, view),
      handleDOMEvents: {
        compositionend(view) {
          setTimeout(() => refresh(view, look), COMPOSED_MS)
        },
      },
    },
    view(view) {
      suggesting.set(view, (text) => (isSuggesting(view.state) ? writer(view, text, by) : undefined))
      aroundEdits.set(view, keepingSuggestions)
      let isDue = false
      const later = (): void => {
        if (isDue) return
        isDue = true
        // The editor shows a change after its document has it, and what is suggested for deletion a microtask later.
        queueMicrotask(() =>
          queueMicrotask(() => {
            isDue = false
            refresh(view, look)
          }),
        )
      }
      const end = doc.subscribe(later)
      Promise.resolve(doc.ready).then(later, () => {
        // The plugin that binds the editor passes this error to its `onError`.
      })
      return {
        update(_, before) {
          if (before.doc !== view.state.doc) later()
        },
        destroy() {
          end()
          suggesting.delete(view)
          aroundEdits.delete(view)
        },
      }
    },
  })
}

/**
 * After a suggested edit, the editor shows it as made until the next microtask. Call this between two commands that run
 * in one task, so that the second sees the text as it is stored. Do not call it while the view is being updated.
 */
export function flushSuggestion(view: EditorView): void {
  attached.get(view)?.show()
}

/** Writes suggestions, and remembers why it did not. */
function writer(view: EditorView, text: RichText, by: string): Suggester {
  return (edit, present, before) => {
    const { refused, ...written } = suggestEdit(text, by, edit, present, { before, after: view.state.selection.head })
    queueMicrotask(() => {
      if (!view.isDestroyed && refused !== refusedSuggestion(view.state))
        view.dispatch(view.state.tr.setMeta(key, { refused }))
    })
    if (refused !== undefined) throw new Refusal(refused)
    return written
  }
}

function refresh(view: EditorView, look: SuggestionLook): void {
  const editor = attached.get(view)
  // Browsers give up a composition when the text around it changes.
  if (view.isDestroyed || isComposing(view) || !editor?.isReady) return
  const { text, binding } = editor
  const before = key.getState(view.state)?.drawing ?? NOTHING_DRAWN
  const positionOf = (unit: number): number | undefined => binding.positionOf(text, unit)
  const drawing = redraw(view.state.doc, before, suggestions(text).all, positionOf, look)
  if (drawing) view.dispatch(view.state.tr.setMeta(key, { drawing }).setMeta('addToHistory', false))
}

/** Whether edits are suggestions now. */
export const isSuggesting = (state: EditorState): boolean => key.getState(state)?.isOn ?? false

/** The suggestions that an editor shows, in the order of the text. */
export const shownSuggestions = (state: EditorState): readonly ShownSuggestion[] =>
  key.getState(state)?.drawing.all ?? []

/** Why the last edit was not suggested, for people to read; undefined if it was. */
export const refusedSuggestion = (state: EditorState): string | undefined => key.getState(state)?.refused

/** Begins to suggest, or ends it. */
export const toggleSuggesting: Command = (state, dispatch) => {
  if (key.getState(state) === undefined) return false
  dispatch?.(state.tr.setMeta(key, { isOn: !isSuggesting(state), refused: undefined }))
  return true
}
