/** Undo of a document by keys, and by the browser's menus. It takes back only what was done on this device, and never what others have written. */
import { type Extension, Prec, StateField } from '@codemirror/state'
import { EditorView, type KeyBinding, keymap } from '@codemirror/view'

/** What the keys need of a document: `doc.undo` of the client, or an undo manager. */
export interface UndoSteps {
  undo(): boolean
  redo(): boolean
}

/** The end of the latest change. */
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

/** Runs undo or redo, and puts the caret behind what that changes in the editor. */
const binding = (step: () => boolean): KeyBinding => ({
  preventDefault: true,
  run(view) {
    const { doc } = view.state
    const isDone = step()
    if (view.state.doc !== doc)
      view.dispatch({ selection: { anchor: view.state.field(changeEnd) }, scrollIntoView: true })
    return isDone
  },
})

export function undoKeys(steps: UndoSteps): Extension {
  const [undo, redo] = [binding(() => steps.undo()), binding(() => steps.redo())]
  return Prec.high([
    changeEnd,
    keymap.of([
      { key: 'Mod-z', ...undo },
      { key: 'Mod-y', mac: 'Mod-Shift-z', ...redo },
      { linux: 'Ctrl-Shift-z', ...redo },
    ]),
    EditorView.domEventHandlers({
      // The browser's own undo counts positions, so it would delete what others have typed.
      beforeinput({ inputType }, view) {
        const command = { historyUndo: undo, historyRedo: redo }[inputType]
        command?.run?.(view)
        return command !== undefined
      },
    }),
  ])
}
