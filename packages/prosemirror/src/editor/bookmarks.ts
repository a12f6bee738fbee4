/**
 * Saves the selection and its block before each user edit, so that undo and redo can restore the selection. The editor
 * cannot inspect the undo stack, so it restores a selection when the block matches its saved content again.
 */
import type { RichText } from '@joinery/core'
import { resolveRestored } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import { TextSelection, type Transaction } from 'prosemirror-state'
import type { Binding } from '../binding.ts'

export interface Bookmark {
  /** Text cursors for the selection's anchor and head. */
  readonly cursors: readonly string[]
  /** The text block that contains the selection's head. */
  readonly block: Node
  readonly depth: number
}

/** The number of selections kept, one per keystroke. Undoing an older edit just puts the caret after the change. */
const BOOKMARKS_MAX = 300

export class Bookmarks {
  readonly #all: Bookmark[] = []

  add(bookmark: Bookmark | undefined): void {
    if (bookmark && this.#all.push(bookmark) > BOOKMARKS_MAX) this.#all.shift()
  }

  /** Finds the latest bookmark whose block is restored by the transaction, removes it, and returns its selection. */
  take({ before, doc }: Transaction, binding: Binding, text: RichText): TextSelection | undefined {
    const ends = [before.content.findDiffStart(doc.content), before.content.findDiffEnd(doc.content)?.b].map(Number)
    for (const [i, { cursors, block, depth }] of [...this.#all.entries()].reverse()) {
      const [anchor, head] = positionsOf(cursors, binding, text, resolveRestored)
      if (anchor === undefined || head === undefined) continue
      const $head = doc.resolve(head)
      const isInRange = $head.end() >= Math.min(...ends) && $head.start() <= Math.max(...ends)
      if (!isInRange || $head.depth !== depth || !$head.parent.eq(block)) continue
      this.#all.splice(i, 1)
      return TextSelection.create(doc, anchor, head)
    }
    return undefined
  }
}

/** Resolves cursors to editor positions. Returns `[]` if the text was replaced and the cursors are invalid. */
export function positionsOf(
  cursors: readonly string[],
  binding: Binding,
  text: RichText,
  resolve = (rich: RichText, cursor: string): number => rich.resolveCursor(cursor),
): (number | undefined)[] {
  try {
    return cursors.map((cursor) => binding.positionOf(text, resolve(text, cursor)))
  } catch {
    // Ignore invalid cursors: the caller falls back to mapping the selection through the steps.
    return []
  }
}
