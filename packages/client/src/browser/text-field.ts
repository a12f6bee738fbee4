/** Wraps an input or textarea element that displays a document's text field. */
import { lineBreaks } from './line-breaks.ts'
import { applied, type Edit, widened } from './text-edit.ts'

/** A form control that can be bound to a collaborative text. */
export type TextElement = HTMLInputElement | HTMLTextAreaElement

export interface Field {
  /** The text as of the last call to `show` or `typed`. */
  readonly text: string
  /** Selection start and end as offsets in the text. Undefined if the element does not support selection. */
  readonly selection: readonly number[] | undefined
  /** Displays `text` and optionally sets the selection. */
  show(text: string, selection?: readonly number[]): void
  /** Call before input, so that `typed` replaces selected words even if the input repeats a part of them. */
  willType(): void
  /** Returns the user's input since the last `show` or `typed` call, as an edit of the text. */
  typed(): Edit | undefined
}

export function fieldOf(element: TextElement, text: string): Field {
  const breaks = lineBreaks(element.tagName !== 'INPUT')
  let shown = ''
  let replaced: number[] | undefined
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
      replaced = undefined
      if (second === undefined) return
      element.setSelectionRange(first, second, selectionDirection ?? undefined)
      element.scrollTop = scrollTop
    },
    willType() {
      replaced = field.selection
    },
    typed() {
      const { value, selectionEnd } = element
      if (value === shown) return undefined
      shown = value
      const edit = breaks.edit(field.text, value, selectionEnd ?? undefined)
      const before = field.text
      const range = replaced
      replaced = undefined
      if (!edit) return undefined
      field.text = applied(before, edit)
      return range ? widened(edit, before, range) : edit
    },
  }
  field.show(text)
  return field
}
