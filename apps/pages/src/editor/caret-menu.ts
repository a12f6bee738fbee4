/** A menu that opens at the caret after a character such as `/`, and is filtered by what is typed next. */
import { Extension } from '@tiptap/core'
import { PluginKey } from '@tiptap/pm/state'
import { ReactRenderer } from '@tiptap/react'
import { Suggestion, type SuggestionOptions } from '@tiptap/suggestion'
import { ActionList, type ActionListHandle, type ActionListProps } from './action-list.tsx'
import { type Action, perform } from './actions.ts'

const SHOWN_MAX = 20

export function caretMenu(char: string, label: string, actions: () => readonly Action[]): Extension {
  return Extension.create({
    name: `menu${char}`,
    // It takes Enter and Tab before lists and tables do.
    priority: 200,
    addProseMirrorPlugins() {
      return [
        Suggestion<Action, Action>({
          editor: this.editor,
          pluginKey: new PluginKey(this.name),
          char,
          container: '#page',
          allow: ({ state }) => !state.selection.$from.parent.type.spec.code,
          items: ({ query }) => matching(actions(), query),
          command: ({ editor, range, props }) => {
            editor.commands.deleteRange(range)
            perform(editor, props.apply)
          },
          render: () => renderer(label),
        }),
      ]
    },
  })
}

/** A query has no spaces, so `heading2` finds "Heading 2". */
function matching(actions: readonly Action[], query: string): Action[] {
  const wanted = query.toLowerCase()
  return actions.filter(({ label }) => label.toLowerCase().replaceAll(' ', '').includes(wanted)).slice(0, SHOWN_MAX)
}

function renderer(label: string): ReturnType<NonNullable<SuggestionOptions<Action, Action>['render']>> {
  let list: ReactRenderer<ActionListHandle, ActionListProps> | undefined
  let unmount: (() => void) | undefined
  return {
    onStart(props) {
      list = new ReactRenderer(ActionList, {
        editor: props.editor,
        props: { ...props, label },
        className: 'caret-menu',
      })
      unmount = props.mount(list.element)
    },
    onUpdate(props) {
      if (!props.loading) list?.updateProps(props)
    },
    onKeyDown: ({ event }) => list?.ref?.press(event.key) ?? false,
    onExit() {
      unmount?.()
      list?.destroy()
    },
  }
}
