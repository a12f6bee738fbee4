/** The `Collaboration` extension for TipTap, and the types of its commands. */
import { type CaretUser, cursorsPlugin, isRemoteTransaction, richTextPlugin } from '@joinery/prosemirror'
import { flushSuggestion, isSuggesting, suggestionsPlugin } from '@joinery/prosemirror/suggestions'
import { Extension } from '@tiptap/core'
import { commentCommands } from './comments/commands.ts'
import { CommentMark } from './comments/mark.ts'
import { commentsPlugin } from './comments/plugin.ts'
import { runEffects } from './effects.ts'
import {
  ANONYMOUS,
  type CheckedOptions,
  type CollaborationOptions,
  documentOf,
  stepsOf,
  textOf,
  threadsOf,
} from './options.ts'
import { suggestionCommands } from './suggestions.ts'
import { undoCommands, undoKeys } from './undo.ts'

/** The commands that the extension adds to `editor.commands`. */
export interface CollaborationCommands<Result> {
  /** Reverts the last step made on this device. Other people's edits are kept. */
  undo: () => Result
  /** Reapplies the last undone step. */
  redo: () => Result
  /** Changes the name or colour that others see. Requires the `user` option. */
  updateUser: (user: Partial<CaretUser>) => Result
  /** Sets whether edits are stored as suggestions. */
  setSuggesting: (isOn: boolean) => Result
  /** Switches between suggesting and editing directly. */
  toggleSuggesting: () => Result
  /** Makes a suggested edit part of the text. */
  acceptSuggestion: (id: string) => Result
  /** Discards a suggested edit. */
  rejectSuggestion: (id: string) => Result
  /** Accepts every suggestion in the text, whoever made it. */
  acceptAllSuggestions: () => Result
  /** Rejects every suggestion in the text, whoever made it. */
  rejectAllSuggestions: () => Result
  /** Starts a comment thread on the selected text. Also works in a read-only editor. */
  addComment: (text: string) => Result
  /** Adds a reply to the thread with this id. */
  replyToComment: (id: string, text: string) => Result
  /** Deletes a thread and its highlight. Undo restores both. */
  resolveComment: (id: string) => Result
}

declare module '@tiptap/core' {
  interface Commands<ReturnType> {
    joinery: CollaborationCommands<ReturnType>
  }
}

/** The state that the extension keeps in `editor.storage`. */
interface CollaborationStorage {
  /** This editor's copy of the `user` option, which `updateUser` changes. */
  readonly user: CaretUser | undefined
}

/** The extension, with a `configure` that checks field names. */
interface CollaborationExtension extends Extension<CollaborationOptions, CollaborationStorage> {
  /** Returns a copy of the extension with these options. */
  configure<R extends object = object, Field extends string = string, Comments extends string = string>(
    options?: CheckedOptions<R, Field, Comments>,
  ): Extension<CollaborationOptions, CollaborationStorage>
}

/**
 * Binds an editor to a rich-text field, with carets, undo, suggestions and comments.
 *
 *     new Editor({ extensions: [StarterKit, Collaboration.configure({ document: doc, field: 'body', user })] })
 */
export const Collaboration: CollaborationExtension = Extension.create<CollaborationOptions, CollaborationStorage>({
  // Not "collaboration": other extensions assume that an extension of that name uses Yjs.
  name: 'joinery',
  priority: 1000,
  addOptions: () => ({
    document: undefined,
    field: 'body',
    user: undefined,
    suggestions: {},
    comments: undefined,
    onError: (error) =>
      queueMicrotask(() => {
        throw error
      }),
  }),
  addStorage() {
    return { user: this.options.user && { ...this.options.user } }
  },
  addExtensions() {
    return [undoCommands(this.options), ...(this.options.comments ? [CommentMark] : [])]
  },
  onBeforeCreate() {
    // Fail early on a wrong field name. Skip options given as functions, which may need a loaded document.
    if (typeof this.options.field === 'string') textOf(this.options)
    if (typeof this.options.comments === 'string') threadsOf(this.options)
  },
  addCommands() {
    const { user } = this.storage
    return {
      updateUser:
        (changed) =>
        ({ dispatch }) => {
          if (user && dispatch) Object.assign(user, changed)
          return user !== undefined
        },
      ...suggestionCommands(this.options),
      ...commentCommands(this.options, user),
    }
  },
  addKeyboardShortcuts: () => undoKeys,
  addProseMirrorPlugins() {
    const { options } = this
    const { user } = this.storage
    const doc = documentOf(options)
    return [
      richTextPlugin(doc, () => textOf(options), { ...options, undo: stepsOf(options) }),
      suggestionsPlugin(doc, { by: user?.name ?? ANONYMOUS, ...options.suggestions }),
      ...(user ? [cursorsPlugin(doc.presence, user)] : []),
      ...(options.comments ? [commentsPlugin(options)] : []),
    ]
  },
  dispatchTransaction({ transaction, next }) {
    next(transaction)
    const { editor } = this
    if (!transaction.docChanged || isRemoteTransaction(transaction) || editor.isDestroyed) return
    if (isSuggesting(editor.state)) flushSuggestion(editor.view)
  },
  onTransaction({ transaction }) {
    runEffects(transaction, this.options)
  },
}) as CollaborationExtension
