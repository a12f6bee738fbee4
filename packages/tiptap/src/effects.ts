/**
 * Commands that change the Joinery document. The editor shows such a change at once, which would outdate the
 * transaction that a chain is still building. So the change waits until that transaction has been applied.
 */
import type { CommandProps } from '@tiptap/core'
import type { Transaction } from '@tiptap/pm/state'
import { type CollaborationOptions, documentOf } from './options.ts'

const effects = new WeakMap<Transaction, readonly (() => void)[]>()

/** Does nothing in `editor.can()`. */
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

/** Makes a change that is not undone together with the typing before or after it. */
export function changeAsStep(options: CollaborationOptions, mutate: () => void): void {
  const doc = documentOf(options)
  doc.undo.stopGrouping()
  doc.change(mutate)
  doc.undo.stopGrouping()
}
