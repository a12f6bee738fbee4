/** What people say about a list. Commenters can write here, and nowhere else. */
import type { OpenDoc } from '@joinery/client'
import { useValue } from '@joinery/client/react'
import { type FormEvent, type ReactElement, useState } from 'react'
import { commentsOf } from '../model/comments.ts'
import type { ListFields, Person } from '../model/schema.ts'
import { Avatar } from './avatar.tsx'
import type { Act } from './use-act.ts'

interface CommentsProps {
  readonly doc: OpenDoc<ListFields>
  readonly act: Act
  readonly me: Person
  readonly canComment: boolean
}

export function Comments({ doc, act, me, canComment }: CommentsProps): ReactElement | null {
  const comments = useValue(doc, commentsOf)
  const [typed, setTyped] = useState('')
  const submit = (event: FormEvent) => {
    event.preventDefault()
    const text = typed.trim()
    if (text === '') return
    act((root) => root.comments.push({ name: me.name, colour: me.colour, text }))
    setTyped('')
  }
  if (comments.length === 0 && !canComment) return null
  return (
    <section className="comments" aria-label="Comments">
      <ul>
        {comments.map((comment, i) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: comments are only added at the end.
          <li key={i}>
            <Avatar person={comment} />
            <p>{comment.text}</p>
          </li>
        ))}
      </ul>
      {canComment && (
        <form className="comment-form" onSubmit={submit}>
          <input
            value={typed}
            aria-label="Add a comment"
            placeholder="Add a comment"
            maxLength={1000}
            autoComplete="off"
            onChange={(event) => setTyped(event.target.value)}
          />
          <button type="submit" disabled={typed.trim() === ''}>
            Send
          </button>
        </form>
      )}
    </section>
  )
}
