/** Implements `doc.refused` and `doc.undo`. Both keep their identity when the handle switches to another replica. */
import type { FieldSpecs } from '@joinery/core'
import type { Replicas } from './replicas.ts'
import type { DocUndo, RefusedEdits } from './types.ts'
import type { UndoHistory } from './undo.ts'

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
  return {
    get canUndo() {
      return history.manager?.canUndo ?? false
    },
    get canRedo() {
      return history.manager?.canRedo ?? false
    },
    undo() {
      replicas.shown.requireWritable()
      return history.manager?.undo() !== undefined
    },
    redo() {
      replicas.shown.requireWritable()
      return history.manager?.redo() !== undefined
    },
    stopGrouping: () => history.manager?.stopGrouping(),
    group: (run) => history.group(run),
    beginStep: () => void history.begin(),
    endStep: () => history.end(),
  }
}
