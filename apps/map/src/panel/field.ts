import type { JsonValue } from '@joinery/core'
import { formatValue, parseValue, typeOf } from '../model/values.ts'
import { h } from '../ui/dom.ts'

/** Edits one value, and writes it on Enter or on leaving. Remote changes never replace what is being typed. */
export class Field {
  /** Unlike an input, a text area keeps line breaks. */
  readonly element = h('textarea', { rows: 1, enterKeyHint: 'done' })
  readonly #write: (value: JsonValue) => void
  #value: JsonValue = ''
  #isDirty = false

  constructor(write: (value: JsonValue) => void) {
    this.#write = write
    this.element.onblur = () => this.commit()
    this.element.oninput = () => this.#setDirty(true)
    this.element.onkeydown = (event) => {
      if (event.isComposing) return
      if (event.key === 'Escape') this.#setDirty(false)
      if (event.key !== 'Enter' || event.shiftKey) return
      event.preventDefault()
      this.commit()
      this.element.reportValidity()
    }
  }

  get isDirty(): boolean {
    return this.#isDirty
  }

  show(value: JsonValue): void {
    this.#value = value
    this.element.title = typeOf(value)
    if (!this.#isDirty && this.element.value !== formatValue(value)) this.element.value = formatValue(value)
  }

  commit(): void {
    if (!this.#isDirty) return
    const parsed = parseValue(this.element.value, typeOf(this.#value))
    if ('advice' in parsed) {
      this.element.setCustomValidity(parsed.advice)
      return
    }
    this.#isDirty = false
    this.#write(parsed.value)
  }

  #setDirty(isDirty: boolean): void {
    this.#isDirty = isDirty
    this.element.setCustomValidity('')
    this.show(this.#value)
  }
}
