/** The commands for suggestions. */
import { suggestions } from '@joinery/core/suggestions'
import { isSuggesting, setSuggesting, shownSuggestions, toggleSuggesting } from '@joinery/prosemirror/suggestions'
import type { Command, CommandProps, RawCommands } from '@tiptap/core'
import { afterDispatch, changeAsStep } from './effects.ts'
import { type CollaborationOptions, mayEdit, textOf } from './options.ts'

export function suggestionCommands(options: CollaborationOptions): Partial<RawCommands> {
  const stored = (): ReturnType<typeof suggestions> | undefined => {
    const text = textOf(options)
    return text && suggestions(text)
  }
  // When dispatching, read suggestions from the document: the editor state lacks those made by this chain.
  const hasSuggestion = ({ state, tr, dispatch }: CommandProps, only?: { readonly id: string }): boolean => {
    if (only === undefined && tr.docChanged && isSuggesting(state)) return true
    const open = dispatch ? (stored()?.all ?? []) : shownSuggestions(state)
    return open.some(({ id }) => only === undefined || id === only.id)
  }
  const settle =
    (verdict: 'accept' | 'reject', only?: { readonly id: string }): Command =>
    (props) =>
      mayEdit(props.editor, options) &&
      hasSuggestion(props, only) &&
      afterDispatch(props, () => changeAsStep(options, () => stored()?.[verdict](only?.id)))
  return {
    toggleSuggesting:
      () =>
      ({ state, dispatch }) =>
        toggleSuggesting(state, dispatch),
    setSuggesting:
      (isOn) =>
      ({ state, dispatch }) =>
        setSuggesting(isOn)(state, dispatch),
    acceptSuggestion: (id) => settle('accept', { id }),
    rejectSuggestion: (id) => settle('reject', { id }),
    acceptAllSuggestions: () => settle('accept'),
    rejectAllSuggestions: () => settle('reject'),
  }
}
