/** Undo that is limited to some fields. A separate entry point, so that it is bundled only when used. */
export { type FieldUndo, limitUndo, type UndoableDocument } from './field-undo/limit-undo.ts'
export type { UndoField } from './field-undo/scope.ts'
