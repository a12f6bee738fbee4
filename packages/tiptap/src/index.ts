/** Binds Joinery rich text to TipTap. */
export { type CaretUser, isRemoteTransaction } from '@joinery/prosemirror'
export {
  isSuggesting,
  refusedSuggestion,
  type ShownSuggestion,
  shownSuggestions,
} from '@joinery/prosemirror/suggestions'
export { Collaboration, type CollaborationCommands } from './collaboration.ts'
export { shownComments } from './comments/plugin.ts'
export type { ShownComment, ShownThread } from './comments/shown.ts'
export { type CommentThreads, commentThreads } from './comments/threads.ts'
export type { CollaborationDocument, CollaborationOptions } from './options.ts'
