/** Wraps an input or textarea element that displays a document's text field. */
import { lineBreaks } from './line-breaks.ts'
import { applied, type Edit } from './text-edit.ts'

/** A form control that can be bound to a collaborative text. */
export type TextElement = HTMLInputElement | HTMLTextAreaElement

export interface Field {
  /** The text as of the last call to `show` or `typed`. */
  readonly text: string
  /** Selection start and end as offsets in the text. Undefined if the element does not support selection. */
  readonly selection: readonly number[] | undefined
  /** Displays `text` and optionally sets the selection. */
  show(text: string, selection?: readonly number[]): void
  /** Returns the user's input since the last `show` or `typed` call, as an edit of the text. */
  typed(): Edit | undefined
}

export function fieldOf(element: TextElement, text: string): Field {
  const breaks = lineBreaks(element.tagName !== 'INPUT')
  let shown = ''
  const field = {
    text,
    get selection(): number[] | undefined {
      const { selectionStart, selectionEnd } = element
      if (selectionStart === null || selectionEnd === null) return undefined
      return [selectionStart, selectionEnd].map((at) => breaks.position(field.text, at))
    },
    show(next: string, selection: readonly number[] = []) {
      const [first = 0, second] = selection.map((at) => breaks.shown(next.slice(0, at)).length)
      const { selectionDirection, scrollTop } = element
      element.value = next
      field.text = next
      shown = element.value
      if (second === undefined) return
      element.setSelectionRange(first, second, selectionDirection ?? undefined)
      element.scrollTop = scrollTop
    },
    typed() {
      const { value, selectionEnd } = element
      if (value === shown) return undefined
      shown = value
      const edit = breaks.edit(field.text, value, selectionEnd ?? undefined)
      if (edit) field.text = applied(field.text, edit)
      return edit
    },
  }
  field.show(text)
  return field
}
