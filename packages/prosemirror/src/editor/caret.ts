/** The user's selection as cursors of the text, which stay at their characters whatever happens to the blocks. */
import type { RichText } from '@joinery/core'
import { isInDeletedBlock, reviveBlock } from '@joinery/core/internal'
import { type EditorState, Selection, TextSelection, type Transaction } from 'prosemirror-state'
import { ReplaceStep } from 'prosemirror-transform'
import type { Binding } from '../binding.ts'
import type { Pin } from '../write/rebase.ts'
import { type Bookmark, positionsOf } from './bookmarks.ts'

/** Anchor and head, as positions of the text. */
export type Ends = readonly (number | undefined)[]

export class Caret {
  readonly #state: EditorState
  readonly #cursors: readonly string[]

  constructor(state: EditorState, text: RichText, [anchor, head]: Ends) {
    this.#state = state
    // A selection does not grow when others type beside it, and a caret stays behind what the user has typed.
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

  /** Where the caret was in an outdated document, and where it is in the present one. */
  pin(outdated: Binding, present: Binding, text: RichText): Pin | undefined {
    const [, head] = this.#state.doc === outdated.doc ? this.#positions(present, text) : []
    return head === undefined ? undefined : [this.#state.selection.head, head]
  }

  /** Whether others have deleted the block that the caret is in. */
  isOrphaned(outdated: Binding, present: Binding, text: RichText): boolean {
    const isValid = this.#state.doc === outdated.doc && this.#positions(present, text).length > 0
    return isValid && isInDeletedBlock(text, this.#cursors[1] as string)
  }

  /** Restores that block, and returns the caret in it. */
  revived(text: RichText): Caret {
    const position = reviveBlock(text, this.#cursors[1] as string)
    return new Caret(this.#state, text, [position, position])
  }

  /** Sets the selection of a transaction that begins at `state`, unless the user has selected something else. */
  restore(state: EditorState, tr: Transaction, binding: Binding, text: RichText): void {
    const { doc, selection } = this.#state
    if (doc !== state.doc || !selection.eq(state.selection)) return
    const [anchor, head] = this.#positions(binding, text)
    const isRight = anchor === tr.selection.anchor && head === tr.selection.head
    if (anchor !== undefined && head !== undefined && !isRight)
      tr.setSelection(TextSelection.create(tr.doc, anchor, head))
  }
}

/** The ends of a text selection, as positions of the editor. Other selections, and those inside an inline node, have none. */
export function textEnds({ selection }: EditorState): number[] {
  const isText = selection instanceof TextSelection && !selection.$head.parent.isInline
  return isText ? [selection.anchor, selection.head] : []
}

/** In text: if a leading image were selected, the first key would replace it. */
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
