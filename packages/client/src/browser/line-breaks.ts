/** Maps positions between a text and its form field. A textarea shows CRLF and CR as LF; an input omits line breaks. */
import { type Edit, editBetween } from './text-edit.ts'

export interface LineBreaks {
  /** Returns the text as the form field displays it. */
  shown(text: string): string
  /** Converts a form field offset to a text offset. Hidden characters count as part of the next visible character. */
  position(text: string, at: number): number
  /** Returns the edit to `text` that makes the field show `value`. Line breaks outside the edit are preserved. */
  edit(text: string, value: string, caret?: number): Edit | undefined
}

export function lineBreaks(isMultiline: boolean): LineBreaks {
  const omitted = isMultiline ? /\r(?=\n)/g : /[\r\n]/g
  const shown = (text: string): string => text.replace(omitted, '').replaceAll('\r', '\n')
  const position = (text: string, at: number): number => {
    let found = at
    for (const { index } of text.matchAll(omitted)) if (index < found) found += 1
    return found
  }
  return {
    shown,
    position,
    edit(text, value, caret) {
      const edit = editBetween(shown(text), value, caret)
      if (!edit) return undefined
      const at = position(text, edit.at)
      const end = position(text, edit.at + edit.removed)
      // If the edit puts an LF right after a CR, the two would merge into one line break, so add another LF.
      const separator = text[at - 1] === '\r' && (edit.inserted[0] ?? text[end]) === '\n' ? '\n' : ''
      return { at, removed: end - at, inserted: separator + edit.inserted }
    },
  }
}
