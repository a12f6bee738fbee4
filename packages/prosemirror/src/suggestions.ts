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

/** Options of `suggestionsPlugin`. */
export interface SuggestionsOptions {
  /** The author of suggestions: a name, or an application user id that is the same on all devices. */
  readonly by: string
  /** Whether the editor starts in suggestion mode. */
  readonly isOn?: boolean
  /** For read-only editors: show suggestions `marked` (default), or as if all were `accepted` or `rejected`. */
  readonly show?: SuggestionView
  /** Returns a display name, for when `by` is a user id. */
  readonly nameOf?: (by: string) => string
}

/** The state of the suggestions plugin. */
interface State {
  /** Whether edits are recorded as suggestions. */
  readonly isOn: boolean
  /** The suggestions and their decorations. */
  readonly drawing: Drawing
  /** Why the last edit could not be recorded as a suggestion, if so. */
  readonly refused: string | undefined
}

const key = new PluginKey<State>('joinery-suggestions')
/** Delay after an IME composition ends, so that the editor has read the result. */
const COMPOSED_MS = 60

/**
 * Shows suggestions, and records edits as suggestions while `isSuggesting`. Requires `richTextPlugin`.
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
        // Wait two microtasks: the editor renders the change first, and suggested deletions one microtask later.
        queueMicrotask(() =>
          queueMicrotask(() => {
            isDue = false
            refresh(view, look)
          }),
        )
      }
      const end = doc.subscribe(later)
      Promise.resolve(doc.ready).then(later, () => {
        // `richTextPlugin` already passes this error to its `onError`.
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
 * Renders a new suggestion immediately; otherwise it looks like a direct edit until the next microtask. Call this
 * between two commands in one task, so that the second sees the stored text. Do not call it during a view update.
 */
export function flushSuggestion(view: EditorView): void {
  attached.get(view)?.show()
}

/** Returns a function that stores edits as suggestions and records the reason for any refusal. */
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
  // Browsers cancel an IME composition when the text around it changes.
  if (view.isDestroyed || isComposing(view) || !editor?.isReady) return
  const { text, binding } = editor
  const before = key.getState(view.state)?.drawing ?? NOTHING_DRAWN
  const positionOf = (unit: number): number | undefined => binding.positionOf(text, unit)
  const drawing = redraw(view.state.doc, before, suggestions(text).all, positionOf, look)
  if (drawing) view.dispatch(view.state.tr.setMeta(key, { drawing }).setMeta('addToHistory', false))
}

/** Returns whether suggestion mode is on. */
export const isSuggesting = (state: EditorState): boolean => key.getState(state)?.isOn ?? false

/** The suggestions that an editor shows, in document order. */
export const shownSuggestions = (state: EditorState): readonly ShownSuggestion[] =>
  key.getState(state)?.drawing.all ?? []

/** Returns a user-facing reason why the last edit could not be suggested, or undefined if it could. */
export const refusedSuggestion = (state: EditorState): string | undefined => key.getState(state)?.refused

/** A command that turns suggestion mode on or off. */
export const toggleSuggesting: Command = (state, dispatch) => switchMode(state, dispatch, (isOn) => !isOn)

/** Returns a command that puts suggestion mode into the given state. */
export function setSuggesting(isOn: boolean): Command {
  return (state, dispatch) => switchMode(state, dispatch, () => isOn)
}

function switchMode(state: EditorState, dispatch: Parameters<Command>[1], next: (isOn: boolean) => boolean): boolean {
  if (key.getState(state) === undefined) return false
  // The commands of a TipTap chain share one transaction, which may have switched the mode already.
  const { tr } = state
  const wasOn = (tr.getMeta(key) as Partial<State> | undefined)?.isOn ?? isSuggesting(state)
  if (next(wasOn) !== wasOn) dispatch?.(tr.setMeta(key, { isOn: !wasOn, refused: undefined }))
  return true
}
