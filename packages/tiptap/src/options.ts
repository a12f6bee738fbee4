/** The extension's options, and accessors for the document fields that they name. */

import { type Path, RichText, Tree } from '@joinery/core'
import type { KnownField } from '@joinery/core/internal'
import { partsOf } from '@joinery/core/internal'
import { limitUndo } from '@joinery/core/undo'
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

/**
 * The options to pass to the extension's `configure`.
 *
 * @typeParam Absent `undefined` if `field` or `comments` can return it.
 */
export interface CollaborationOptions<Absent extends undefined = never> {
  /** The open document. Required. */
  readonly document: CollaborationDocument | undefined
  /**
   * The name of a `richText()` field, or a function that returns a nested one. While the function returns undefined,
   * the editor is empty and read-only. The default is `body`.
   */
  readonly field: string | (() => RichText | Absent)
  /** The user's name and colour. Without it, carets are neither sent nor shown. */
  readonly user: CaretUser | undefined
  /** The options of `suggestionsPlugin`. `by` defaults to the user's initial name. */
  readonly suggestions: Partial<SuggestionsOptions>
  /** The name of a `commentThreads()` field, or a function that returns one. Without it, comments are disabled. */
  readonly comments: string | (() => CommentThreads | Absent) | undefined
  /** What undo reverts. By default, only edits of the text and its comments; pass `doc.undo` for all. */
  readonly undo?: UndoSteps | undefined
  /** Called when an edit cannot be stored. By default the error is thrown in a microtask. */
  readonly onError: (error: unknown) => void
}

/** A root field of `R`, or any name if it is computed or the fields are unknown. */
type FieldName<R, Name> = Name & KnownField<Name, [keyof R] extends [never] ? string : keyof R>

/**
 * The options of `configure`, in which literal field names are checked against the document's schema.
 * @typeParam R the type of the document's root.
 */
export interface CheckedOptions<R extends object, Field extends string, Comments extends string>
  extends Partial<Omit<CollaborationOptions, 'document' | 'field' | 'comments'>> {
  /** The open document. Required. */
  readonly document?: (CollaborationDocument & { readonly root: R }) | undefined
  /** See `CollaborationOptions.field`. */
  readonly field?: FieldName<NoInfer<R>, Field> | (() => RichText | undefined)
  /** See `CollaborationOptions.comments`. */
  readonly comments?: FieldName<NoInfer<R>, Comments> | (() => CommentThreads | undefined) | undefined
}

/** The author of suggestions and comments in an editor without a user. */
export const ANONYMOUS = 'Anonymous'

export function documentOf({ document }: CollaborationOptions): CollaborationDocument {
  if (!document) throw new TypeError('expected a document from client.open() in Collaboration.configure({ document })')
  return document
}

/** Returns the text, or undefined if its record does not exist. */
export function textOf(options: CollaborationOptions): RichText | undefined {
  const { field } = options
  const text = find(options, field)
  if (text instanceof RichText || (text === undefined && typeof field !== 'string')) return text
  throw new TypeError(`expected the option "field" to name a richText() field, got "${field}"`)
}

/** Returns the threads, or undefined if comments are disabled or their record does not exist. */
export function threadsOf(options: CollaborationOptions): CommentThreads | undefined {
  const { comments } = options
  const threads = comments && find(options, comments)
  if (threads instanceof Tree || (threads === undefined && typeof comments !== 'string')) return threads
  throw new TypeError(`expected the option "comments" to name a commentThreads() field, got "${comments}"`)
}

export function stepsOf(options: CollaborationOptions): UndoSteps {
  const fields = [textOf, threadsOf].map((find) => () => find(options))
  return options.undo ?? limitUndo(documentOf(options), ...fields)
}

/** Whether both the editor and the user's role allow editing the text. */
export const mayEdit = ({ isEditable }: Editor, options: CollaborationOptions): boolean =>
  isEditable && mayWrite(options, pathOf(textOf(options)))

/** Whether comments are enabled, and the user's role allows them. */
export const mayComment = (options: CollaborationOptions): boolean => mayWrite(options, threadsOf(options)?.path())

const mayWrite = (options: CollaborationOptions, path: Path | undefined): boolean =>
  path !== undefined && documentOf(options).access?.mayWrite(path) !== false

function find(options: CollaborationOptions, field: string | (() => unknown)): unknown {
  return typeof field === 'string' ? Reflect.get(documentOf(options).root, field) : field()
}

const pathOf = (text: RichText | undefined): Path | undefined => text && partsOf(text).text.path()
