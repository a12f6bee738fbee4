/** Undo of a document as commands for key maps and menus. It takes back only what was done on this device, and never what others have written. */
import type { Command } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'

/** What the commands need of a document: `doc.undo` of the client, or an undo manager. */
export interface UndoSteps {
  readonly canUndo: boolean
  readonly canRedo: boolean
  undo(): boolean
  redo(): boolean
}

export function undoCommand(steps: UndoSteps): Command {
  return (_state, dispatch) => steps.canUndo && (dispatch === undefined || steps.undo())
}

export function redoCommand(steps: UndoSteps): Command {
  return (_state, dispatch) => steps.canRedo && (dispatch === undefined || steps.redo())
}

/**
 * Handles Undo and Redo of the browser's menus and gestures. The browser's own undo counts positions, so it would
 * delete what others have typed.
 */
export function handleNativeUndo(view: EditorView, event: InputEvent, steps: UndoSteps): void {
  const command = { historyUndo: undoCommand, historyRedo: redoCommand }[event.inputType]
  if (command === undefined) return
  event.preventDefault()
  if (view.editable) command(steps)(view.state, view.dispatch)
}
