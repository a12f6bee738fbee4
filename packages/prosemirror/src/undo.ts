/** Undo of a document as commands for key maps and menus. It takes back only what was done on this device, and never what others have written. */
import type { Command } from 'prosemirror-state'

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
 * delete what others have typed. Returns false for any other input, and for a document without that method.
 */
export function handleNativeUndo(event: InputEvent, steps: unknown, mayEdit: boolean): boolean {
  const action = ({ historyUndo: 'undo', historyRedo: 'redo' } as const)[event.inputType]
  const run = action && (steps as Partial<UndoSteps> | undefined)?.[action]
  if (typeof run !== 'function') return false
  event.preventDefault()
  if (mayEdit) run.call(steps)
  return true
}
