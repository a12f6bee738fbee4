/**
 * Defers commands that change the Joinery document until their transaction has been applied. The editor displays such a
 * change immediately, which would invalidate the transaction that a command chain is still building.
 */
import type { CommandProps } from '@tiptap/core'
import type { Transaction } from '@tiptap/pm/state'
import { type CollaborationOptions, documentOf } from './options.ts'

const effects = new WeakMap<Transaction, readonly (() => void)[]>()

/** Schedules an effect to run after the transaction is applied. Does nothing in `editor.can()`. */
export function afterDispatch({ tr, dispatch }: CommandProps, effect: () => void): true {
  if (dispatch) effects.set(tr, [...(effects.get(tr) ?? []), effect])
  return true
}

export function runEffects(tr: Transaction, { onError }: CollaborationOptions): void {
  try {
    for (const effect of effects.get(tr) ?? []) effect()
  } catch (error) {
    onError(error)
  }
}

/** Makes a change as its own undo step, separate from the typing before and after it. */
export function changeAsStep(options: CollaborationOptions, mutate: () => void): void {
  const doc = documentOf(options)
  doc.undo.stopGrouping()
  doc.change(mutate)
  doc.undo.stopGrouping()
}
