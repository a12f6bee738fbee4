/** Maps positions between a text and its field. A textarea shows CR LF and CR as LF; an input omits line breaks. */
import { type Edit, editBetween } from './text-edit.ts'

export interface LineBreaks {
  /** The text as the field shows it. */
  shown(text: string): string
  /** Converts a position in the field to one in the text. Omitted characters belong to the next one that is shown. */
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
      // A CR and an LF that meet would become a single line break.
      const separator = text[at - 1] === '\r' && (edit.inserted[0] ?? text[end]) === '\n' ? '\n' : ''
      return { at, removed: end - at, inserted: separator + edit.inserted }
    },
  }
}
