/** Replaces TipTap's undo, which StarterKit includes by default, with the document's undo. */
import { Extension, type KeyboardShortcutCommand } from '@tiptap/core'
import { afterDispatch } from './effects.ts'
import { type CollaborationOptions, mayEdit, stepsOf } from './options.ts'

export function undoCommands(options: CollaborationOptions): Extension {
  return Extension.create({
    name: 'joineryUndo',
    // If several extensions define a command, TipTap uses the one with the lowest priority.
    priority: 1,
    addCommands() {
      const steps = stepsOf(options)
      return {
        undo: () => (props) =>
          mayEdit(props.editor, options) && steps.canUndo && afterDispatch(props, () => steps.undo()),
        redo: () => (props) =>
          mayEdit(props.editor, options) && steps.canRedo && afterDispatch(props, () => steps.redo()),
      }
    },
  })
}

const undo: KeyboardShortcutCommand = ({ editor }) => editor.commands.undo()
const redo: KeyboardShortcutCommand = ({ editor }) => editor.commands.redo()

export const undoKeys: Record<string, KeyboardShortcutCommand> = { 'Mod-z': undo, 'Mod-y': redo, 'Shift-Mod-z': redo }
