import type { Editor } from '@tiptap/core'
import type { ReactElement } from 'react'
import { useEditorValue } from '../editor/use-editor-value.ts'

interface AccessNoteProps {
  readonly editor: Editor
  /** Undefined for those who may not comment. */
  readonly onComment: (() => void) | undefined
}

/** Stands in place of the toolbar for those who may not edit. */
export function AccessNote({ editor, onComment }: AccessNoteProps): ReactElement {
  const empty = useEditorValue(editor, ({ state }) => state.selection.empty)
  if (!onComment) return <p className="access-note">You can only read this page.</p>
  return (
    <p className="access-note">
      You can read this page. To comment on it, select some words.
      <button type="button" disabled={empty} onMouseDown={(event) => event.preventDefault()} onClick={onComment}>
        Comment
      </button>
    </p>
  )
}
