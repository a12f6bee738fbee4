/** A comment with its replies. */
import type { ShownThread } from '@joinery/tiptap'
import type { Editor } from '@tiptap/core'
import { type FormEvent, type ReactElement, useState } from 'react'
import type { ShownAccess } from '../../../todo/src/ui/use-access.ts'
import { Time } from '../ui/time.tsx'

interface ThreadProps {
  readonly editor: Editor
  readonly thread: ShownThread
  readonly access: ShownAccess
  readonly isCurrent: boolean
  readonly onShow: (id: string) => void
}

export function Thread({ editor, thread, access, isCurrent, onShow }: ThreadProps): ReactElement {
  const { id, range, quote, replies } = thread
  return (
    <article aria-current={isCurrent || undefined}>
      <blockquote>
        {range ? (
          <button type="button" title="Show in the text" onClick={() => onShow(id)}>
            <span>{quote.trim() || 'Show in the text'}</span>
          </button>
        ) : (
          'Deleted text'
        )}
      </blockquote>
      {[thread, ...replies].map(({ id: each, author, atMs, text }) => (
        <p key={each}>
          <strong>{author}</strong> <Time atMs={atMs} />
          <br />
          {text}
        </p>
      ))}
      <footer>
        {access.canComment && <Reply onSend={(text) => editor.commands.replyToComment(id, text)} />}
        {access.canEdit && (
          <button type="button" onClick={() => editor.commands.resolveComment(id)}>
            Resolve
          </button>
        )}
      </footer>
    </article>
  )
}

function Reply({ onSend }: { readonly onSend: (text: string) => void }): ReactElement {
  const [text, setText] = useState('')
  const send = (event: FormEvent): void => {
    event.preventDefault()
    if (text.trim() !== '') onSend(text.trim())
    setText('')
  }
  return (
    <form onSubmit={send}>
      <input
        aria-label="Reply"
        placeholder="Reply"
        autoComplete="off"
        value={text}
        onChange={(event) => setText(event.target.value)}
      />
    </form>
  )
}
