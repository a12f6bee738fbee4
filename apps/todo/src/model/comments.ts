import type { ListRoot } from './items.ts'
import { readPerson } from './people.ts'
import type { Comment } from './schema.ts'

/** The comments on a list, oldest first. */
export function commentsOf(root: ListRoot): Comment[] {
  // Other clients may write values of any type.
  return root.comments.toJSON().flatMap((value) => {
    const { text } = (value ?? {}) as Partial<Comment>
    return typeof text === 'string' ? [{ ...readPerson(value), text }] : []
  })
}
