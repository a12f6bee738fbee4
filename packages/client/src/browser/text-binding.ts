/**
 * Binds a document text to an input or textarea. Typing produces minimal edits, and remote edits preserve the caret and
 * selection. During IME composition (Chinese, Japanese, accents) the field is not updated; local and remote edits are
 * merged when the composition ends.
 */
import type { FieldSpecs, Fields, Text } from '@joinery/core'
import { insertTyped } from '@joinery/core/internal'
import { limitUndo } from '@joinery/core/undo'
import type { LiveDoc, Undo } from '../document/types.ts'
import { listen } from './listen.ts'
import { followAccess, type TextAccess } from './read-only.ts'
import { applied, type Edit, editBetween, moved, rebased, relocated } from './text-edit.ts'
import { type Field, fieldOf, type TextElement } from './text-field.ts'
import { guardValue } from './value-guard.ts'

/** The `Text` methods that the binding needs. */
export type BoundText = Pick<Text, 'cursorAt' | 'delete' | 'insert' | 'resolveCursor' | 'toString'>

/** A selection as stable cursors, for sharing with peers. `text.resolveCursor` converts them to offsets. */
export interface TextSelection {
  /** The end of the selection that stays in place when it is extended. */
  readonly anchor: string
  /** The end of the selection that has the caret. Equal to `anchor` if nothing is selected. */
  readonly head: string
}

/** Options for binding a text to an input or textarea. */
export interface TextOptions {
  /**
   * Called when the caret or selection moves, with stable cursors that can be sent as presence. Called with undefined
   * when the field loses focus.
   */
  readonly onSelect?: (selection: TextSelection | undefined) => void
  /** What the browser's Undo and Redo do. By default they revert only edits of this text; pass `doc.undo` for all. */
  readonly undo?: Pick<Undo, 'undo' | 'redo'> | undefined
}

/** The start and end of the selection, as offsets (`at`) and as text cursors. */
interface Caret {
  readonly at: string
  readonly cursors: readonly string[]
}

/**
 * Binds a text to an input or textarea, and returns a function that unbinds it. The element is read-only while the user
 * may not write the text. In React, use `useText`.
 *
 * @param doc must be ready, since it is not writable before that.
 * @param select returns the text in the document, or undefined if it does not exist.
 */
export function bindText<S extends FieldSpecs>(
  element: TextElement,
  doc: Pick<LiveDoc<S>, 'root' | 'change' | 'subscribe' | 'undo'> & { readonly access?: TextAccess },
  select: (root: Fields<S>) => BoundText | undefined,
  { onSelect, undo = limitUndo(doc, select) }: TextOptions = {},
): () => void {
  const text = (): BoundText | undefined => select(doc.root)
  const read = (): string => `${text() ?? ''}`
  const field = fieldOf(element, read())
  let caret: Caret | undefined
  /** Remote edits received during IME composition. Undefined when not composing. */
  let missed: Edit[] | undefined
  /** The document text that was bound when the last IME composition began. */
  let composed: BoundText | undefined
  /** True while writing a local edit that the field already shows, so that no refresh is needed. */
  let isTyping = false

  const selected = (): void => {
    // Skip during IME composition: the composed characters are not in the text yet.
    if (missed || element.ownerDocument.activeElement !== element) return
    caret = caretIn(field, text())
    if (!caret) return
    const [first = '', second = ''] = caret.cursors
    const isBackward = element.selectionDirection === 'backward'
    onSelect?.({ anchor: isBackward ? second : first, head: isBackward ? first : second })
  }
  const show = (next: string): void => {
    field.show(next, stay(field, next, caret, text()))
    guard.accept()
    selected()
  }
  const write = (over: readonly Edit[] = []): void => {
    const edit = missed ? undefined : field.typed()
    if (!edit) return
    isTyping = !over.length
    try {
      doc.change(() => writeInto(text(), rebased(edit, over)))
    } catch (error) {
      // The edit failed, so revert the field to the document's text.
      show(read())
      throw error
    } finally {
      isTyping = false
    }
    selected()
  }
  const changed = (): void => {
    if (isTyping) return
    const next = read()
    if (!missed) {
      if (next !== field.text) show(next)
      return
    }
    const edit = editBetween(missed.reduce(applied, field.text), next)
    if (edit) missed.push(edit)
  }
  const commit = (): void => {
    const over = missed
    missed = undefined
    write(over)
    changed()
  }
  // Overwriting a field ends its IME composition without an event.
  const guard = guardValue(element, commit)
  const ends = [
    guard.end,
    doc.subscribe(changed),
    followAccess(element, doc.access, text),
    listen(element.ownerDocument, 'selectionchange', selected),
    listen(element, 'input', () => write()),
    listen(element, 'compositionstart', () => {
      field.willType()
      missed = []
      composed = text()
    }),
    listen(element, 'compositionend', commit),
    listen(element, 'beforeinput', (event) => {
      // During a composition, the selection refers to characters that are not in the text.
      if (!missed) field.willType()
      const [, step] = (event as InputEvent).inputType.split('history')
      if (!step) return
      // Use the document's undo history: the field's native one does not know about remote edits.
      event.preventDefault()
      // Chromium has one history per page, so the event can come from keys pressed in another field.
      if (element.ownerDocument.querySelector(':read-write:focus') && !element.matches(':focus')) return
      undo[step === 'Undo' ? 'undo' : 'redo']()
    }),
    listen(element, 'blur', () => onSelect?.(undefined)),
  ]
  return () => {
    for (const end of ends) end()
    try {
      // Commit any IME composition, which browsers discard when a field is removed or reused.
      if (missed && text() === composed) commit()
    } catch (error) {
      // Do not rethrow: an error in a cleanup function would unmount a React application.
      reportError(error)
    }
    if (caret) onSelect?.(undefined)
  }
}

function writeInto(text: BoundText | undefined, { removals, insertion }: ReturnType<typeof rebased>): void {
  let { at } = insertion
  for (const each of removals) {
    text?.delete(each.at, each.removed)
    at = moved(at, each)
  }
  if (text) insertTyped(text, at, insertion.inserted)
}

function caretIn({ selection, text: { length } }: Field, text: BoundText | undefined): Caret | undefined {
  if (!text || !selection) return undefined
  const [first = 0, second = 0] = selection.map((at) => Math.min(at, length))
  // A caret sticks to the preceding character. A selection does not grow when text is inserted at its ends.
  const cursors = [text.cursorAt(first, first === second ? 'former' : 'following'), text.cursorAt(second, 'former')]
  return { at: `${selection}`, cursors }
}

/** Maps the selection from the field's current text to `next`. */
function stay({ selection, text: before }: Field, next: string, caret: Caret | undefined, text: BoundText | undefined) {
  try {
    if (text && caret?.at === `${selection}`) return caret.cursors.map((cursor) => text.resolveCursor(cursor))
  } catch {
    // The document was reset, so the cursors no longer resolve. Fall back to a diff.
  }
  const edit = editBetween(before, next)
  return edit && selection?.map((at) => relocated(at, edit, before))
}
