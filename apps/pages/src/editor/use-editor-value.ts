import type { Editor } from '@tiptap/core'
import { useEditorState } from '@tiptap/react'

/** Reads a value after each transaction, and renders the component again if its content differs. */
export const useEditorValue = <T>(editor: Editor, read: (editor: Editor) => T): T =>
  useEditorState({ editor, selector: () => read(editor) })
