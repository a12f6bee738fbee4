/**
 * When two users replace the same word concurrently, both replacements survive and would run together. A space is
 * inserted between them. To avoid a double space, only the editor whose word comes first inserts it.
 */
import type { RichText } from '@joinery/core'
import { concurrentTextBehind } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import { ReplaceStep } from 'prosemirror-transform'
import { leafAt } from '../layout/leaves.ts'
import { EMBED } from '../layout/units.ts'
import type { Edit } from './edit.ts'

/** A letter or digit of a script that separates words by spaces. */
const LETTER = /(?![\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Mymr}])[\p{L}\p{N}\p{M}]/u
const REMEMBERED_MAX = 200

export const isLetter = (text = ''): boolean => LETTER.test(text)

export interface WordEdit {
  readonly deleted: string
  readonly inserted: string
}

/** Describes an edit that is a single step starting and ending at word boundaries. Otherwise returns undefined. */
export function wordEditOf(doc: Node, { steps: [step, another] }: Edit): WordEdit | undefined {
  if (!(step instanceof ReplaceStep) || another) return undefined
  const children = step.slice.content.content
  const leaf = leafAt(doc, step.from)
  if (!leaf || children.some(({ isText }) => !isText)) return undefined
  const [from, to, { size }] = [step.from - leaf.pos - 1, step.to - leaf.pos - 1, leaf.node.content]
  const between = (start: number, end: number): string =>
    leaf.node.textBetween(Math.max(0, start), Math.min(end, size), '', EMBED)
  if (to > size || leaf.node.resolve(from).depth > 0 || isLetter(between(from - 1, from) + between(to, to + 1)))
    return undefined
  return { deleted: between(from, to), inserted: children.map(({ text }) => text).join('') }
}

/** Returns the length of the replaced word, if any. Words are replaced whole, so that concurrent edits do not mix. */
export function replacedLength({ deleted, inserted }: WordEdit): number | undefined {
  return deleted !== '' && deleted !== inserted && [...deleted].every(isLetter) ? deleted.length : undefined
}

export class RetypedWords {
  /** The ids of the first letters of recently retyped words. */
  #ids: string[] = []
  /** A cursor at the position where the last edit deleted a word, if it deleted one. */
  #cleared: string | undefined

  /** Call after each edit is written. `at` is the edit's offset in the text. */
  note(text: RichText, edit: WordEdit | undefined, at: number | undefined): void {
    const cleared = this.#cleared
    this.#cleared = undefined
    if (edit === undefined || at === undefined) return
    const cursor = text.cursorAt(at, 'former')
    if (!isLetter(edit.deleted) && cursor !== cleared) return
    if (edit.inserted === '') this.#cleared = cursor
    else this.add(text, at)
  }

  /** Remembers a word that has replaced another. */
  add(text: RichText, at: number): void {
    this.#ids = [...this.#ids.slice(1 - REMEMBERED_MAX), text.parts.text.idAt(at)]
  }

  /** Returns cursors where concurrently typed words have run together and need a space. Reports each only once. */
  takeCollisions({ parts: { text } }: RichText): string[] {
    const found = new Set<number>()
    this.#ids = this.#ids.filter((id) => {
      const start = text.positionOf(id)
      const end = start === undefined ? undefined : concurrentTextBehind(text, start)
      if (end !== undefined && [...text.slice(end - 1, end + 1)].every(isLetter)) found.add(end)
      return start !== undefined && end === undefined
    })
    return Array.from(found, (position) => text.cursorAt(position))
  }
}
