/** The commands for suggestions. */
import { suggestions } from '@joinery/core/suggestions'
import { isSuggesting, shownSuggestions, toggleSuggesting } from '@joinery/prosemirror/suggestions'
import type { Command, RawCommands } from '@tiptap/core'
import { afterDispatch, changeAsStep } from './effects.ts'
import { type CollaborationOptions, textOf } from './options.ts'

export function suggestionCommands(options: CollaborationOptions): Partial<RawCommands> {
  const settle =
    (verdict: 'accept' | 'reject', only?: { readonly id: string }): Command =>
    (props) =>
      props.editor.isEditable &&
      shownSuggestions(props.state).some(({ id }) => only === undefined || id === only.id) &&
      afterDispatch(props, () => changeAsStep(options, () => suggestions(textOf(options))[verdict](only?.id)))
  return {
    toggleSuggesting:
      () =>
      ({ state, dispatch }) =>
        toggleSuggesting(state, dispatch),
    setSuggesting:
      (isOn) =>
      ({ state, dispatch }) =>
        isSuggesting(state) === isOn || toggleSuggesting(state, dispatch),
    acceptSuggestion: (id) => settle('accept', { id }),
    rejectSuggestion: (id) => settle('reject', { id }),
    acceptAllSuggestions: () => settle('accept'),
    rejectAllSuggestions: () => settle('reject'),
  }
}
