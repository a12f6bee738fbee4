/** Undo and redo of what was changed here. */
import type { FieldSpecs, JsonValue } from '@joinery/core'
import { useCallback, useEffect, useMemo, useState, useSyncExternalStore } from 'react'
import type { LiveDoc, Undo, UndoGestures } from '../document-types.ts'
import { no } from './provider.ts'

export type UndoState = Readonly<Undo>

/** Undo and redo of what was changed here since the first component asked for it; re-renders when `canUndo` or `canRedo` changes. */
export function useUndo<S extends FieldSpecs>(doc: LiveDoc<S, JsonValue>): UndoState & Readonly<UndoGestures> {
  const subscribe = useCallback(
    (listener: () => void) => {
      // Saved undo steps are available then, which causes no event.
      doc.ready.then(listener, listener)
      return doc.subscribe(listener)
    },
    [doc],
  )
  const canUndo = useSyncExternalStore(subscribe, () => doc.undo.canUndo, no)
  const canRedo = useSyncExternalStore(subscribe, () => doc.undo.canRedo, no)
  const gestures = useMemo(() => gesturesOf(doc), [doc])
  // A component that is removed during a drag gets no event for its end.
  useEffect(() => gestures.release, [gestures])
  // A step without visible effect is dropped without an event.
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

/** `release` ends the step only if it was begun here. */
function gesturesOf(doc: { readonly undo: Undo & Partial<UndoGestures> }): UndoGestures & { release(): void } {
  let isBegun = false
  const endStep = (): void => {
    isBegun = false
    doc.undo.endStep?.()
  }
  return {
    beginStep() {
      isBegun = true
      doc.undo.beginStep?.()
    },
    endStep,
    release() {
      if (isBegun) endStep()
    },
  }
}
