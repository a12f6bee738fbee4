/** The extension's options, and accessors for the document fields that they name. */
import { RichText, Tree } from '@joinery/core'
import type { BoundDocument, CaretPresence, CaretUser, UndoSteps } from '@joinery/prosemirror'
import type { SuggestionsOptions } from '@joinery/prosemirror/suggestions'
import type { Editor } from '@tiptap/core'
import type { CommentThreads } from './comments/threads.ts'

/** The part of a `client.open()` document that the extension uses. */
export interface CollaborationDocument extends BoundDocument<object> {
  readonly undo: UndoSteps & { stopGrouping(): void }
  /** Carries the carets and selections of the users. */
  readonly presence: CaretPresence
}

/** The options to pass to the extension's `configure`. */
export interface CollaborationOptions {
  /** The open document. Required. */
  readonly document: CollaborationDocument | undefined
  /** The name of a `richText()` field, or a function that returns a nested one. The default is `body`. */
  readonly field: string | (() => RichText)
  /** The user's name and colour. Without it, carets are neither sent nor shown. */
  readonly user: CaretUser | undefined
  /** The options of `suggestionsPlugin`. `by` defaults to the user's initial name. */
  readonly suggestions: Partial<SuggestionsOptions>
  /** The name of a `commentThreads()` field, or a function that returns one. Without it, comments are disabled. */
  readonly comments: string | (() => CommentThreads) | undefined
  /** Called when an edit cannot be stored. By default the error is thrown in a microtask. */
  readonly onError: (error: unknown) => void
}

/** The author of suggestions and comments in an editor without a user. */
export const ANONYMOUS = 'Anonymous'

export function documentOf({ document }: CollaborationOptions): CollaborationDocument {
  if (!document) throw new TypeError('expected a document from client.open() in Collaboration.configure({ document })')
  return document
}

export function textOf(options: CollaborationOptions): RichText {
  const text = find(options, options.field)
  if (text instanceof RichText) return text
  throw new TypeError(`expected the option "field" to name a richText() field, got "${options.field}"`)
}

/** Whether both the editor and the user's role allow editing the text. */
export const mayEdit = ({ isEditable }: Editor, options: CollaborationOptions): boolean =>
  isEditable && documentOf(options).access?.mayWrite(textOf(options).parts.text.path()) !== false

/** Whether comments are enabled, and the user's role allows them. */
export const mayComment = (options: CollaborationOptions): boolean =>
  options.comments !== undefined && documentOf(options).access?.mayWrite(threadsOf(options).path()) !== false

export function threadsOf(options: CollaborationOptions): CommentThreads {
  const threads = options.comments && find(options, options.comments)
  if (threads instanceof Tree) return threads
  throw new TypeError(`expected the option "comments" to name a commentThreads() field, got "${options.comments}"`)
}

function find(options: CollaborationOptions, field: string | (() => unknown)): unknown {
  return typeof field === 'string' ? Reflect.get(documentOf(options).root, field) : field()
}
