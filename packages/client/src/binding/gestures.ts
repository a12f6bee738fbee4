import type { Undo, UndoGestures } from '../document/types.ts'

/** Wraps `beginStep` and `endStep`. `release` ends the step only if this wrapper began it. */
export function gesturesOf(doc: { readonly undo: Undo & Partial<UndoGestures> }): UndoGestures & { release(): void } {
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
