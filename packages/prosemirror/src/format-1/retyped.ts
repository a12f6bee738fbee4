/**
 * Format 1 has no hidden separators, so two replacements of one word run together. The editor whose word comes first
 * inserts a space between them, if it is still open. This never runs for format 2.
 */
import type { RichText } from '@joinery/core'
import { concurrentTextBehind, formatIn, partsOf } from '@joinery/core/internal'
import type { TextChange } from '@joinery/core/internal/diff'
import { needsSpace } from '@joinery/core/internal/diff'

const REMEMBERED_MAX = 200

export class RetypedWords {
  /** The ids of the first letters of recently retyped words. */
  #ids: string[] = []
  /** Cursors before the words that the current edit retypes. */
  #written: string[] = []
  /** A cursor at the position where the last edit deleted a word, if it deleted one. */
  #cleared: string | undefined

  /** Call before writing changes to `old`, which begins at `from`. */
  watch(text: RichText, from: number, old: string, changes: readonly TextChange[]): void {
    if (formatIn(partsOf(text).text) !== 1 || partsOf(text).text.slice(from, from + old.length) !== old) return
    for (const { at, count, inserted } of changes) {
      const cleared = this.#cleared
      this.#cleared = undefined
      if (needsSpace(old.charAt(at - 1) + old.charAt(at + count))) continue
      const cursor = text.cursorAt(from + at, 'former')
      if (!needsSpace(old.slice(at, at + count)) && cursor !== cleared) continue
      if (inserted === '') this.#cleared = cursor
      else this.#written.push(cursor)
    }
  }

  /** Call after each edit is written. */
  note(text: RichText): void {
    for (const cursor of this.#written.splice(0)) this.add(text, text.resolveCursor(cursor))
  }

  /** Remembers a word that has replaced another. */
  add(text: RichText, at: number): void {
    this.#ids = [...this.#ids.slice(1 - REMEMBERED_MAX), partsOf(text).text.idAt(at)]
  }

  /** Returns cursors where concurrently typed words have run together and need a space. Reports each only once. */
  takeCollisions(rich: RichText): string[] {
    const { text } = partsOf(rich)
    const found = new Set<number>()
    this.#ids = this.#ids.filter((id) => {
      const start = text.positionOf(id)
      const end = start === undefined ? undefined : concurrentTextBehind(text, start)
      if (end !== undefined && [...text.slice(end - 1, end + 1)].every(needsSpace)) found.add(end)
      return start !== undefined && end === undefined
    })
    return Array.from(found, (position) => text.cursorAt(position))
  }
}
