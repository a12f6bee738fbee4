/** Undo and redo commands for keymaps and menus. They revert only local changes, never those of other users. */
import type { Command } from 'prosemirror-state'

/** The undo interface that the commands require: the client's `doc.undo`, or an undo manager. */
export interface UndoSteps {
  /** Whether there is a step to undo. */
  readonly canUndo: boolean
  /** Whether there is an undone step to redo. */
  readonly canRedo: boolean
  /** Reverts the last local step. Returns whether anything changed. */
  undo(): boolean
  /** Reapplies the last undone step. Returns whether anything changed. */
  redo(): boolean
}

/** Returns a ProseMirror command that undoes the last local step. Use it instead of `prosemirror-history`. */
export function undoCommand(steps: UndoSteps): Command {
  return (_state, dispatch) => steps.canUndo && (dispatch === undefined || steps.undo())
}

/** Returns a ProseMirror command that reapplies the last undone step. */
export function redoCommand(steps: UndoSteps): Command {
  return (_state, dispatch) => steps.canRedo && (dispatch === undefined || steps.redo())
}

/**
 * Handles Undo and Redo from browser menus and gestures. Native undo works by position, so it would delete other users'
 * text. Returns false for other input events, and if `steps` has no matching method.
 */
export function handleNativeUndo(event: InputEvent, steps: unknown, mayEdit: boolean): boolean {
  const action = ({ historyUndo: 'undo', historyRedo: 'redo' } as const)[event.inputType]
  const run = action && (steps as Partial<UndoSteps> | undefined)?.[action]
  if (typeof run !== 'function') return false
  event.preventDefault()
  if (mayEdit) run.call(steps)
  return true
}
