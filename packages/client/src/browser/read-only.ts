/** Makes a bound field read-only while the user may not write its text. */
import type { Text } from '@joinery/core'
import type { DocAccess } from '../document/types.ts'
import type { TextElement } from './text-field.ts'

/** The user's permissions, if the document has any. */
export type TextAccess = Pick<DocAccess, 'mayWrite' | 'subscribe'> | undefined

export function mayWriteText(access: TextAccess, text: object | undefined): boolean {
  return access?.mayWrite((text as Partial<Text> | undefined)?.path?.()) !== false
}

/** Leaves an element alone that the application has made read-only. Returns a function that ends this. */
export function followAccess(element: TextElement, access: TextAccess, text: () => object | undefined): () => void {
  let isLocked = false
  const lock = (locks = !mayWriteText(access, text())): void => {
    if (element.readOnly && !isLocked) return
    element.readOnly = locks
    isLocked = locks
  }
  const unsubscribe = access?.subscribe(() => lock())
  lock()
  return () => {
    unsubscribe?.()
    lock(false)
  }
}
