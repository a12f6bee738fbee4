/** Implements `doc.refused` and `doc.undo`. Both keep their identity when the handle switches to another replica. */
import type { FieldSpecs } from '@joinery/core'
import type { UndoHistory } from '../undo/undo-history.ts'
import type { Replicas } from './replicas.ts'
import type { DocUndo, RefusedEdits } from './types.ts'

export function refusedEditsOf<S extends FieldSpecs>(id: string, replicas: Replicas<S>): RefusedEdits {
  return {
    get list() {
      return replicas.shown.refused
    },
    retry: (edit) => replicas.shown.retry(edit),
    discard: (edit) => replicas.shown.discard(edit),
    export: () => ({ id, edits: replicas.shown.refused, value: replicas.shown.doc.toJSON() }),
  }
}

export function undoOf<S extends FieldSpecs>(history: UndoHistory, replicas: Replicas<S>): DocUndo {
  const stepBy = (action: 'undo' | 'redo') => (): boolean => {
    replicas.shown.requireWritable()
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
