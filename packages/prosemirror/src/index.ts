/** Joinery rich text bindings for ProseMirror and editors built on it, such as TipTap. */
export type { CaretPresence, CaretUser } from '@joinery/core/carets'
export { cursorsPlugin } from './cursors.ts'
export { pastePlugin } from './editing/paste.ts'
export { isRemoteTransaction } from './editor/transactions.ts'
export { toEditorDocument } from './editor-document.ts'
export { type BoundDocument, type RichTextPluginOptions, richTextPlugin } from './plugin.ts'
export { editorPosition, selectedText } from './selection.ts'
export { redoCommand, type UndoSteps, undoCommand } from './undo.ts'
