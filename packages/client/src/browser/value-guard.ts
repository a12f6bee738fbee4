/** Reverts changes to a field that fire no `input` event, such as a form reset, so that they are not written. */
import { listen } from './listen.ts'
import type { TextElement } from './text-field.ts'

export interface ValueGuard {
  /** Accepts the field's current value and caret. */
  accept(): void
  /** Reverts any change that was not accepted, and stops guarding. */
  end(): void
}

/** Must be called before adding listeners that read the field, so that they see the restored value. */
export function guardValue(element: TextElement, onRestored: () => void): ValueGuard {
  /** The accepted value. Undefined while any value is allowed. */
  let value: string | undefined
  let caret: number | null
  const accept = (): void => {
    value = element.value
    caret = element.selectionEnd
  }
  const restore = (): void => {
    if (value === undefined) return
    if (value !== element.value) {
      element.value = value
      if (caret !== null) element.setSelectionRange(caret, caret)
      onRestored()
    }
    accept()
  }
  const ends = [
    listen(element, 'input', accept),
    listen(element, 'compositionstart', restore),
    listen(element, 'compositionend', restore),
    listen(element.ownerDocument, 'selectionchange', restore),
    listen(element, 'beforeinput', (event) => {
      restore()
      // A browser may change the value and fire `compositionend` before the last `input` event.
      if ((event as InputEvent).isComposing) value = undefined
    }),
    listen(element.form ?? element.ownerDocument, 'reset', () => {
      // The form is reset after this event, so note the caret now and restore it before the next paint.
      restore()
      requestAnimationFrame(restore)
    }),
  ]
  accept()
  return {
    accept,
    end() {
      for (const end of ends) end()
      element.value = value ?? element.value
      value = undefined
    },
  }
}
