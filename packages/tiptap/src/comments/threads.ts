/** How comments are stored. */
import { type LwwRegister, lww, type Spec, type StructFields, struct, type Tree, tree } from '@joinery/core'

type CommentFields = {
  text: Spec<LwwRegister<string>>
  author: Spec<LwwRegister<string>>
  atMs: Spec<LwwRegister<number>>
  /** Cursors at the ends of the commented text, for where it has no mark. Replies have none. */
  start: Spec<LwwRegister<string>>
  end: Spec<LwwRegister<string>>
}

export type CommentThreads = Tree<StructFields<CommentFields>>

/** A field for the comments on one rich text. Each root of the tree starts a thread, and its children are the replies. */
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
