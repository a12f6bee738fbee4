import { shownComments } from '@joinery/tiptap'
import type { Editor } from '@tiptap/core'
import { type FormEvent, type KeyboardEvent, type ReactElement, useState } from 'react'
import { useEditorValue } from '../editor/use-editor-value.ts'

interface NewCommentProps {
  readonly editor: Editor
  /** Gets the id of the new thread, unless the user has cancelled. */
  readonly onDone: (id?: string) => void
}

/** Comments on the selected words. The text stays usable meanwhile. */
export function NewComment({ editor, onDone }: NewCommentProps): ReactElement {
  const quote = useEditorValue(editor, ({ state: { doc, selection } }) =>
    selection.empty ? undefined : doc.textBetween(selection.from, selection.to, ' '),
  )
  const [text, setText] = useState('')
  const canSend = quote !== undefined && text.trim() !== ''
  const close = (id?: string): void => {
    onDone(id)
    // On a phone, the keyboard would cover the new comment.
    if (!matchMedia('(pointer: coarse)').matches) editor.view.focus()
  }
  const send = (event: FormEvent): void => {
    event.preventDefault()
    const before = shownComments(editor.state).map(({ id }) => id)
    if (!canSend || !editor.commands.addComment(text.trim())) return
    editor.commands.setTextSelection(editor.state.selection.to)
    // The state has the thread a microtask later.
    queueMicrotask(() => close(shownComments(editor.state).find(({ id }) => !before.includes(id))?.id))
  }
  const press = (event: KeyboardEvent): void => {
    if (event.key === 'Escape') close()
    // Enter alone begins another line.
    else if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) send(event)
  }
  return (
    <div className="new-comment" role="dialog" aria-label="New comment" onKeyDown={press}>
      <blockquote>
        <span>{quote ?? 'Select the words to comment on.'}</span>
      </blockquote>
      <form onSubmit={send}>
        <textarea
          ref={focus}
          aria-label="Your comment"
          autoComplete="off"
          placeholder="Your comment"
          rows={3}
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
        <button type="button" onClick={() => close()}>
          Cancel
        </button>
        <button type="submit" className="primary" disabled={!canSend}>
          Comment
        </button>
      </form>
    </div>
  )
}

const focus = (field: HTMLElement | null): void => field?.focus()
