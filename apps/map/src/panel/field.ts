import type { OpenDoc } from '@joinery/client'
import type { JsonValue } from '@joinery/core'
import { formatValue, parseReplacement, typeOf } from '../model/values.ts'
import { h } from '../ui/dom.ts'
import { notify } from '../ui/notice.ts'

/** Edits one value, and writes it on every keystroke. A remote value shows at once, unless the text is invalid. */
export class Field {
  /** Unlike an input, a text area keeps line breaks. */
  readonly element = h('textarea', { rows: 1, enterKeyHint: 'done' })
  readonly #write: (value: JsonValue) => void
  readonly #undo: OpenDoc['undo']
  #value: JsonValue = ''
  /** Lasts from the first keystroke until Enter, Escape or leaving, and is one undo step. */
  #edit: { readonly original: JsonValue } | undefined

  constructor(undo: OpenDoc['undo'], write: (value: JsonValue) => void) {
    this.#undo = undo
    this.#write = write
    this.element.oninput = () => this.#save()
    this.element.onblur = () => this.finish()
    this.element.onkeydown = (event) => {
      if (event.isComposing) return
      if (event.key === 'Escape') this.#cancel()
      if (event.key !== 'Enter' || event.shiftKey) return
      event.preventDefault()
      if (this.#edit) this.#save()
      if (this.element.reportValidity()) this.finish()
    }
  }

  /** Invalid text stays until it is corrected or cancelled. */
  get isEditing(): boolean {
    return this.#edit !== undefined || this.element.validity.customError
  }

  show(value: JsonValue): void {
    // Otherwise the next keystroke would overwrite a value that the user has not seen.
    if (formatValue(value).trim() !== formatValue(this.#value).trim()) this.#endEdit()
    this.#value = value
    this.element.title = typeOf(value)
    if (!this.isEditing && this.element.value !== formatValue(value)) this.element.value = formatValue(value)
  }

  finish(): void {
    this.#endEdit()
    this.show(this.#value)
    if (this.isEditing) notify({ text: `Not saved. ${this.element.validationMessage}` })
  }

  #endEdit(): void {
    if (!this.#edit) return
    this.#edit = undefined
    this.#undo.endStep()
  }

  #save(): void {
    if (!this.#edit) this.#undo.beginStep()
    this.#edit ??= { original: this.#value }
    const parsed = parseReplacement(this.element.value, this.#edit.original)
    this.element.setCustomValidity('advice' in parsed ? parsed.advice : '')
    // The valid beginning of invalid text, such as the 12 of "12,5", must not stay in the document.
    if ('advice' in parsed) this.#revert()
    else this.#store(parsed.value)
  }

  #cancel(): void {
    this.#revert()
    this.element.setCustomValidity('')
    this.finish()
  }

  #revert(): void {
    if (this.#edit) this.#store(this.#edit.original)
  }

  #store(value: JsonValue): void {
    this.#value = value
    this.#write(value)
  }
}
