/** Implements `doc.undo`. */

import type { ClientFeature } from '../client/parts.ts'
import { onHide } from '../common/host.ts'
import type { Document } from '../document/documents.ts'
import type { DocUndo } from '../document/types.ts'
import { UndoHistory } from './undo-history.ts'

export const undo: ClientFeature = {
  handle(document) {
    const history = new UndoHistory(document)
    const facade = undoOf(history, document)
    const endHide = onHide(() => void history.flush())
    return {
      undo() {
        // Reading `manager` starts recording changes.
        void history.manager
        return facade
      },
      load: () => history.resume(),
      change: (run, { undo }) => (undo === false ? history.as('never', run) : run()),
      emit(run, { change, origin }, gone) {
        history.changed(gone)
        if (change?.isRestore) history.restored()
        // If a listener reacts with a change of its own, add that change to the same undo step.
        if (origin === 'local') history.as('joined', run)
        else run()
      },
      onSwitch: () => history.forget(),
      close() {
        endHide()
        return history.flush()
      },
    }
  },
}

function undoOf(history: UndoHistory, document: Document): DocUndo {
  const stepBy = (action: 'undo' | 'redo') => (): boolean => {
    document.replica.requireWritable()
    const change = history.manager?.[action]()
    // Save the steps now, or the same one could be applied again after a crash.
    void history.flush()
    return change !== undefined
  }
  return {
    get canUndo() {
      return history.manager?.canUndo ?? false
    },
    get canRedo() {
      return history.manager?.canRedo ?? false
    },
    undo: stepBy('undo'),
    redo: stepBy('redo'),
    stopGrouping: () => history.manager?.stopGrouping(),
    group: (run) => history.group(run),
    beginStep: () => void history.begin(),
    endStep: () => history.end(),
  }
}
