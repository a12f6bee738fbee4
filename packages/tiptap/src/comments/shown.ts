/** Locates the stored comment threads in an editor's content. */

import { CoreError, type RichText } from '@joinery/core'
import { resolveRestored } from '@joinery/core/internal'
import { editorPosition } from '@joinery/prosemirror'
import type { Range } from '@tiptap/core'
import type { Node } from '@tiptap/pm/model'
import type { Transform } from '@tiptap/pm/transform'
import type { EditorView } from '@tiptap/pm/view'
import type { CommentThreads } from './threads.ts'

/** A comment or reply, as plain data for rendering. */
export interface ShownComment {
  /** Identifies the comment. A thread's id is passed to `replyToComment` and `resolveComment`. */
  readonly id: string
  /** What the author wrote, as plain text. */
  readonly text: string
  /** The name supplied by the author's editor. The server does not verify it. */
  readonly author: string
  /** When the comment was written, in milliseconds since 1970. */
  readonly atMs: number
}

/** The first comment of a thread, with its replies and the text that it refers to. */
export interface ShownThread extends ShownComment {
  /** The later comments of the thread, in order. */
  readonly replies: readonly ShownComment[]
  /** The editor positions of the commented text; undefined if the text was deleted. */
  readonly range: Range | undefined
  /** The commented text as it is now. */
  readonly quote: string
}

export interface Located {
  /** The threads, in text order. */
  readonly threads: readonly ShownThread[]
  /** The ids of the threads whose text has a comment mark. */
  readonly marked: readonly string[]
}

export const NO_THREADS: Located = { threads: [], marked: [] }

type Stored = ReturnType<CommentThreads['toJSON']>[number]

export function locate(view: EditorView, text: RichText, stored: readonly Stored[]): Located {
  if (stored.length === 0) return NO_THREADS
  const { doc } = view.state
  const marked = markedRanges(doc)
  const threads = stored.map((thread): ShownThread => {
    const range = marked.get(thread.id) ?? cursorRange(view, text, thread)
    return {
      ...commentOf(thread),
      replies: thread.children.map(commentOf),
      range,
      quote: quoteOf(doc, range, thread.id),
    }
  })
  const startOf = ({ range }: ShownThread): number => range?.from ?? doc.content.size
  return { threads: threads.sort((a, b) => startOf(a) - startOf(b)), marked: [...marked.keys()] }
}

/** Maps thread ranges through an edit, to keep them valid until `locate` runs again. */
export function mapThreads(located: Located, { doc, docChanged, mapping }: Transform): Located {
  if (!docChanged || located.threads.length === 0) return located
  const threads = located.threads.map((thread) => {
    if (!thread.range) return thread
    const [from, to] = [mapping.map(thread.range.from), mapping.map(thread.range.to, -1)]
    const range = from < to ? { from, to } : undefined
    return { ...thread, range, quote: quoteOf(doc, range, thread.id) }
  })
  return { ...located, threads }
}

/** Returns the commented text, skipping unmarked blocks, such as other cells when a column is commented. */
function quoteOf(doc: Node, range: Range | undefined, id: string): string {
  if (!range) return ''
  const { from, to } = range
  const isMarked = ({ marks }: Node): boolean =>
    marks.some(({ type, attrs }) => type.name === 'comment' && attrs.id === id)
  const parts: string[] = []
  doc.nodesBetween(from, to, ({ isTextblock, children, nodeSize }, at) => {
    if (isTextblock && children.some(isMarked))
      parts.push(doc.textBetween(Math.max(from, at), Math.min(to, at + nodeSize), ' '))
    return !isTextblock
  })
  return parts.length > 0 ? parts.join(' ') : doc.textBetween(from, to, ' ')
}

const commentOf = ({ id, text = '', author = '', atMs = 0 }: Stored): ShownComment => ({ id, text, author, atMs })

function markedRanges(doc: Node): Map<string, Range> {
  const ranges = new Map<string, Range>()
  doc.descendants(({ marks, nodeSize }, at) => {
    for (const { type, attrs } of marks) {
      if (type.name === 'comment') ranges.set(attrs.id, { from: ranges.get(attrs.id)?.from ?? at, to: at + nodeSize })
    }
  })
  return ranges
}

function cursorRange(view: EditorView, text: RichText, { start, end }: Stored): Range | undefined {
  if (typeof start !== 'string' || typeof end !== 'string') return undefined
  try {
    const [from, to] = [start, end].map((cursor) => editorPosition(view, resolveRestored(text, cursor)))
    return from !== undefined && to !== undefined && from < to ? { from, to } : undefined
  } catch (error) {
    // Tolerate a malformed cursor, which any commenter can store. Its thread is listed without a range.
    if (error instanceof CoreError) return undefined
    throw error
  }
}
