/** Undo and redo commands for keymaps and menus. They revert only local changes, never those of other users. */
import type { Command, EditorState } from 'prosemirror-state'
import { key } from './editor/transactions.ts'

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

/**
 * Returns a ProseMirror command that undoes the last local step. Use it instead of `prosemirror-history`.
 * @param steps by default, those of the editor's `richTextPlugin`.
 */
export function undoCommand(steps?: UndoSteps): Command {
  return (state, dispatch) => {
    const own = steps ?? stepsOf(state)
    return own?.canUndo === true && (dispatch === undefined || own.undo())
  }
}

/** Returns a ProseMirror command that reapplies the last undone step. */
export function redoCommand(steps?: UndoSteps): Command {
  return (state, dispatch) => {
    const own = steps ?? stepsOf(state)
    return own?.canRedo === true && (dispatch === undefined || own.redo())
  }
}

const stepsOf = (state: EditorState): UndoSteps | undefined => key.get(state)?.spec.undo

/**
 * Handles Undo and Redo from browser menus and gestures. Native undo works by position, so it would delete other users'
 * text. Returns false for other input events, and without `steps`.
 */
export function handleNativeUndo(event: InputEvent, steps: UndoSteps | undefined, mayEdit: boolean): boolean {
  const action = ({ historyUndo: 'undo', historyRedo: 'redo' } as const)[event.inputType]
  if (action === undefined || steps === undefined) return false
  event.preventDefault()
  if (mayEdit) steps[action]()
  return true
}
