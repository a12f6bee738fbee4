/** Tracks the user's selection with text cursors, which stay attached to their characters as blocks change. */
import type { RichText } from '@joinery/core'
import { isInDeletedBlock, reviveBlock } from '@joinery/core/internal'
import { type EditorState, Selection, TextSelection, type Transaction } from 'prosemirror-state'
import { ReplaceStep } from 'prosemirror-transform'
import type { Binding } from '../binding.ts'
import type { Pin } from '../write/rebase.ts'
import { type Bookmark, positionsOf } from './bookmarks.ts'

/** A selection's anchor and head, as text offsets. */
export type Ends = readonly (number | undefined)[]

export class Caret {
  readonly #state: EditorState
  readonly #cursors: readonly string[]

  constructor(state: EditorState, text: RichText, [anchor, head]: Ends) {
    this.#state = state
    // A selection does not grow when others type next to it, and a caret sticks to the preceding character.
    const cursorAt = (end: number, other: number): string =>
      text.cursorAt(end, end < other || (end === 0 && (text.slice(0, 1)[0]?.to ?? 0) > 0) ? 'following' : 'former')
    this.#cursors = anchor === undefined || head === undefined ? [] : [cursorAt(anchor, head), cursorAt(head, anchor)]
  }

  #positions(binding: Binding, text: RichText): Ends {
    return positionsOf(this.#cursors, binding, text)
  }

  get bookmark(): Bookmark {
    const { parent: block, depth } = this.#state.selection.$head
    return { cursors: this.#cursors, block, depth }
  }

  /** Returns the caret's position in the outdated document and in the current one. */
  pin(outdated: Binding, present: Binding, text: RichText): Pin | undefined {
    const [, head] = this.#state.doc === outdated.doc ? this.#positions(present, text) : []
    return head === undefined ? undefined : [this.#state.selection.head, head]
  }

  /** Whether another user has deleted the block that the caret is in. */
  isOrphaned(outdated: Binding, present: Binding, text: RichText): boolean {
    const isValid = this.#state.doc === outdated.doc && this.#positions(present, text).length > 0
    return isValid && isInDeletedBlock(text, this.#cursors[1] as string)
  }

  /** Restores the caret's deleted block, and returns a caret inside it. */
  revived(text: RichText): Caret {
    const position = reviveBlock(text, this.#cursors[1] as string)
    return new Caret(this.#state, text, [position, position])
  }

  /** Restores this selection in `tr`, which starts from `state`, unless the user has changed the selection. */
  restore(state: EditorState, tr: Transaction, binding: Binding, text: RichText): void {
    const { doc, selection } = this.#state
    if (doc !== state.doc || !selection.eq(state.selection)) return
    const [anchor, head] = this.#positions(binding, text)
    const isRight = anchor === tr.selection.anchor && head === tr.selection.head
    if (anchor !== undefined && head !== undefined && !isRight)
      tr.setSelection(TextSelection.create(tr.doc, anchor, head))
  }
}

/** Returns a text selection's anchor and head. Returns nothing for other selections or inside an inline node. */
export function textEnds({ selection }: EditorState): number[] {
  const isText = selection instanceof TextSelection && !selection.$head.parent.isInline
  return isText ? [selection.anchor, selection.head] : []
}

/** Puts the caret at the first text position. If a leading image were selected, typing would replace it. */
export function placeCaretAtStart(tr: Transaction): void {
  tr.setSelection(Selection.findFrom(tr.doc.resolve(0), 1, true) ?? tr.selection)
}

/** Puts the caret at the end of the content that a transaction replaces. */
export function moveCaret(tr: Transaction): void {
  let end = -1
  for (const [i, map] of tr.mapping.maps.entries()) {
    if (!(tr.steps[i] instanceof ReplaceStep)) continue
    map.forEach((_from, _to, _start, changed) => {
      end = Math.max(end, tr.mapping.slice(i + 1).map(changed))
    })
  }
  if (end >= 0) tr.setSelection(Selection.near(tr.doc.resolve(Math.min(end, tr.doc.content.size)), -1)).scrollIntoView()
}
