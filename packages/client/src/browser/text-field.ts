/** An input or textarea that shows a text. */
import { lineBreaks } from './line-breaks.ts'
import { applied, type Edit } from './text-edit.ts'

export type TextElement = HTMLInputElement | HTMLTextAreaElement

export interface Field {
  /** The text, as the field was last told or has told. */
  readonly text: string
  /** Both ends, as positions in the text; undefined where a field has no selection. */
  readonly selection: readonly number[] | undefined
  /** Shows another text, with its selection at these positions. */
  show(text: string, selection?: readonly number[]): void
  /** What was typed since, as an edit of the text. */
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
