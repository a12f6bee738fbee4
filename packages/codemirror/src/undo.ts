/** Binds undo keys and the browser's undo menu to the document's undo, which reverts only local edits. */
import { type EditorState, type Extension, Facet, Prec, StateField } from '@codemirror/state'
import { EditorView, type KeyBinding, keymap } from '@codemirror/view'

/** The undo interface that the key bindings require: the client's `doc.undo`, or an undo manager. */
export interface UndoSteps {
  /** Reverts the last local step. Returns whether anything changed. */
  undo(): boolean
  /** Reapplies the last undone step. Returns whether anything changed. */
  redo(): boolean
}

/** Returns the undo of the editor's own text, and starts recording. */
export const ownSteps: Facet<() => UndoSteps> = Facet.define()

/** The editor position at the end of the latest change. */
const changeEnd = StateField.define<number>({
  create: () => 0,
  update(former, { changes }) {
    let end = former
    changes.iterChangedRanges((_fromBefore, _toBefore, _from, to) => {
      end = to
    })
    return end
  },
})

/** Runs undo or redo, and moves the caret to the end of the resulting change. */
const binding = (step: (state: EditorState) => boolean | undefined): KeyBinding => ({
  preventDefault: true,
  run(view) {
    const { doc } = view.state
    const isDone = !view.state.readOnly && step(view.state) === true
    if (view.state.doc !== doc)
      view.dispatch({ selection: { anchor: view.state.field(changeEnd) }, scrollIntoView: true })
    return isDone
  },
})

/**
 * Binds the platform's undo and redo shortcuts. Use it instead of CodeMirror's own history.
 * @param given what they revert. By default, only edits of the editor's text; pass `doc.undo` for all.
 */
export function undoKeys(given?: UndoSteps): Extension {
  const steps = StateField.define({
    create: (state) => given ?? state.facet(ownSteps)[0]?.(),
    update: (former, { reconfigured, state }) => (reconfigured ? (given ?? state.facet(ownSteps)[0]?.()) : former),
  })
  const [undo, redo] = [binding((state) => state.field(steps)?.undo()), binding((state) => state.field(steps)?.redo())]
  return Prec.high([
    steps,
    changeEnd,
    keymap.of([
      { key: 'Mod-z', ...undo },
      { key: 'Mod-y', mac: 'Mod-Shift-z', ...redo },
      { linux: 'Ctrl-Shift-z', ...redo },
    ]),
    EditorView.domEventHandlers({
      // The browser's native undo is position-based, so it would delete text typed by other users.
      beforeinput({ inputType }, view) {
        const command = { historyUndo: undo, historyRedo: redo }[inputType]
        command?.run?.(view)
        return command !== undefined
      },
    }),
  ])
}
