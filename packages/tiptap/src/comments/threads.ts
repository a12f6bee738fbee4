/** The schema for stored comments. */
import { type LwwRegister, lww, type Spec, type StructFields, struct, type Tree, tree } from '@joinery/core'

/** The stored fields of a comment or reply. */
type CommentFields = {
  /** What the author wrote, as plain text. */
  text: Spec<LwwRegister<string>>
  /** The name supplied by the author's editor. */
  author: Spec<LwwRegister<string>>
  /** When the comment was written, in milliseconds since 1970. */
  atMs: Spec<LwwRegister<number>>
  /** Cursors at the start and end of the commented text, used if the text has no comment mark. Not set on replies. */
  start: Spec<LwwRegister<string>>
  /** The cursor at the end of the commented text. See `start`. */
  end: Spec<LwwRegister<string>>
}

/** The handle of a `commentThreads()` field: a tree of threads, with replies as their children. */
export type CommentThreads = Tree<StructFields<CommentFields>>

/** Declares a field for the comments on a rich-text field. Root nodes start threads; their children are replies. */
export function commentThreads(): Spec<CommentThreads> {
  return tree(
    struct({
      text: lww<string>(),
      author: lww<string>(),
      atMs: lww<number>(),
      start: lww<string>(),
      end: lww<string>(),
    }),
  )
}
