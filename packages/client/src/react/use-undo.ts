/** A hook for undoing and redoing local changes. */
import type { FieldSpecs, JsonValue } from '@joinery/core'
import { useCallback, useEffect, useMemo, useState, useSyncExternalStore } from 'react'
import { gesturesOf } from '../binding/gestures.ts'
import type { LiveDoc, Undo, UndoGestures } from '../document/types.ts'
import { no } from './provider.ts'

/** The result of `useUndo`: whether undo and redo are possible, and the functions that perform them. */
export type UndoState = Readonly<Undo>

/** Returns controls to undo and redo local changes made since first use. Re-renders if `canUndo`/`canRedo` change. */
export function useUndo<S extends FieldSpecs>(doc: LiveDoc<S, JsonValue>): UndoState & Readonly<UndoGestures> {
  const subscribe = useCallback(
    (listener: () => void) => {
      // Saved undo steps become available on `ready`, without a change event.
      doc.ready.then(listener, listener)
      return doc.subscribe(listener)
    },
    [doc],
  )
  const canUndo = useSyncExternalStore(subscribe, () => doc.undo.canUndo, no)
  const canRedo = useSyncExternalStore(subscribe, () => doc.undo.canRedo, no)
  const gestures = useMemo(() => gesturesOf(doc), [doc])
  // End an open step on unmount, since a component removed mid-drag never gets the drag's end event.
  useEffect(() => gestures.release, [gestures])
  // Force a render after undo and redo, because a step with no visible effect is dropped without a change event.
  const [, renderAgain] = useState({})
  return useMemo(() => {
    const after = (isDone: boolean): boolean => {
      renderAgain({})
      return isDone
    }
    return {
      canUndo,
      canRedo,
      undo: () => after(doc.undo.undo()),
      redo: () => after(doc.undo.redo()),
      stopGrouping: doc.undo.stopGrouping,
      beginStep: gestures.beginStep,
      endStep: gestures.endStep,
    }
  }, [doc, canUndo, canRedo, gestures])
}
