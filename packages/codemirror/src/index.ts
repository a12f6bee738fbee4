/** Binds a Joinery text field to CodeMirror, for code and Markdown. */
export type { CaretPresence, CaretUser } from '@joinery/core/carets'
export { cursors } from './cursors.ts'
export { type BoundDocument, sharedText } from './shared-text.ts'
export { type UndoSteps, undoKeys } from './undo.ts'
