/** The comments and suggestions of a page, and the button that opens them on small screens. */
import { SuggestionList } from '@joinery/prosemirror/react/suggestions'
import { refusedSuggestion, shownComments, shownSuggestions } from '@joinery/tiptap'
import type { Editor } from '@tiptap/core'
import type { EditorState } from '@tiptap/pm/state'
import { MessagesSquare } from 'lucide-react'
import type { ReactElement } from 'react'
import { useAccess } from '../../../todo/src/ui/use-access.ts'
import { useEditorValue } from '../editor/use-editor-value.ts'
import { nameOfWriter } from '../history/writers.ts'
import type { Page } from '../model.ts'
import { ToolButton } from '../toolbar/tool-button.tsx'
import { Thread } from './thread.tsx'

interface NotesProps {
  readonly editor: Editor
  readonly doc: Page
  readonly current: string | undefined
  readonly onShow: (id: string) => void
}

const countOf = (state: EditorState): number => shownComments(state).length + shownSuggestions(state).length

export function Notes({ editor, doc, current, onShow }: NotesProps): ReactElement {
  // `SuggestionList` reads these from the editor.
  useEditorValue(editor, ({ state, isEditable }) => [shownSuggestions(state), refusedSuggestion(state), isEditable])
  const access = useAccess(doc, 'body')
  const threads = useEditorValue(editor, ({ state }) => shownComments(state))
  return (
    <>
      {countOf(editor.state) === 0 && <p className="no-notes">No comments or suggestions yet.</p>}
      {threads.length > 0 && (
        <section className="comments" aria-label="Comments">
          {threads.map((thread) => (
            <Thread
              key={thread.id}
              editor={editor}
              thread={thread}
              access={access}
              isCurrent={thread.id === current}
              onShow={onShow}
            />
          ))}
        </section>
      )}
      <SuggestionList
        editor={editor}
        doc={doc}
        select={({ body }) => body}
        nameOf={(by) => nameOfWriter(doc, by)}
        current={current}
        onShow={onShow}
      />
    </>
  )
}

interface NotesButtonProps {
  readonly editor: Editor
  readonly isOpen: boolean
  readonly onClick: () => void
}

export function NotesButton({ editor, isOpen, onClick }: NotesButtonProps): ReactElement {
  const count = useEditorValue(editor, ({ state }) => countOf(state))
  return (
    <ToolButton
      icon={MessagesSquare}
      label={`Comments and suggestions: ${count}`}
      className="notes-button"
      aria-expanded={isOpen}
      onClick={onClick}
    >
      {count > 0 && count}
    </ToolButton>
  )
}
