/** Connects one editor view to its rich text, and schedules the exchange of changes between them. */
import type { RichText } from '@joinery/core'
import { arrangedView, partsOf, settleTables } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import type { Transaction } from 'prosemirror-state'
import { ReplaceStep, Transform } from 'prosemirror-transform'
import type { EditorView } from 'prosemirror-view'
import { Binding, type Rendering } from '../binding.ts'
import { patch } from '../render/patch.ts'
import { asOneEdit, type Edit, editsOf } from '../write/edit.ts'
import { separatingWriter } from '../write/first-block.ts'
import { isFormatting, reactionTo, withoutTrailingNode } from '../write/reaction.ts'
import { Rebase } from '../write/rebase.ts'
import { Repairs } from '../write/repairs.ts'
import { Bookmarks } from './bookmarks.ts'
import { Caret, moveCaret, placeCaretAtStart, textEnds } from './caret.ts'
import { isComposing } from './composition.ts'
import { keepDragCurrent } from './drag.ts'
import { PluginValues } from './plugin-values.ts'
import { readCaret } from './read-caret.ts'
import {
  bindingAfter,
  dispatchRemote,
  isAbsent,
  isUndoable,
  markHandled,
  nextBatch,
  setAbsent,
  unhandled,
} from './transactions.ts'

/** The rich text of a document. */
export interface Source {
  readonly isReady: boolean
  /** Whether this device has received the server's copy of the document. */
  readonly isLoaded: boolean
  /** Undefined if the text does not exist. */
  readonly text: RichText | undefined
  readonly mayWrite: boolean
  change(mutate: () => void, options: { readonly undo: boolean }): void
  onError(error: unknown): void
}

/**
 * Stores an edit as a suggestion, or throws a `Refusal`. Returns the caret's new position if it has to move.
 * @param caret the caret's position in the text before the edit.
 */
export type Suggester = (
  edit: Edit,
  present: Binding,
  caret?: number,
) => { binding: Binding; caret?: number | undefined }

/** Thrown to roll back an edit after the reason has been reported to the user. */
export class Refusal extends Error {}

export const attached: WeakMap<EditorView, Attachment> = new WeakMap()

/** A `Suggester` factory for each editor that supports suggestions. Returns undefined outside suggestion mode. */
export const suggesting: WeakMap<EditorView, (text: RichText) => Suggester | undefined> = new WeakMap()

/** Per-editor hooks that wrap each write of a direct edit (one that is not a suggestion). */
export const aroundEdits: WeakMap<
  EditorView,
  (edit: Edit, before: Binding, text: RichText, write: () => Binding) => Binding
> = new WeakMap()

/** One-shot hooks that run after an editor's next direct edit, in the same change, with the new binding. */
export const afterNextEdit: WeakMap<
  EditorView,
  (transforms: readonly Transform[], binding: Binding, text: RichText) => void
> = new WeakMap()

export class Attachment {
  readonly #view: EditorView
  readonly #source: Source
  #binding: Binding
  #caret: Caret | undefined
  /** The position of the caret before the next edit, if nothing was selected. */
  #formerCaret: number | undefined
  #repairs = new Repairs()
  #values = new PluginValues()
  #bookmarks = new Bookmarks()
  #hasShown = false
  #isWriting = false
  #isDue = false
  #isOver = false

  constructor(view: EditorView, source: Source) {
    this.#view = view
    this.#source = source
    this.#binding = Binding.of(view.state.doc)
    // ProseMirror recreates all plugin views whenever a plugin is added.
    const former = attached.get(view)
    if (former && former.#source === source && former.binding.doc === view.state.doc) {
      this.#binding = former.binding
      this.#hasShown = former.#hasShown
      this.#values = former.#values
      this.#bookmarks = former.#bookmarks
      this.#repairs = former.#repairs
    }
    markHandled(unhandled(view.state))
    attached.set(view, this)
  }

  get binding(): Binding {
    return this.#binding
  }

  /** Whether there is a text to show. `shown` and `text` may be read only then. */
  get isReady(): boolean {
    return !this.#isOver && this.#source.isReady && this.#source.text !== undefined
  }

  /** The rich text, addressed by the positions that applications use. */
  get shown(): RichText {
    return this.#source.text as RichText
  }

  /** The rich text, addressed by stored indices, which avoids converting positions on each keystroke. */
  get text(): RichText {
    return partsOf(this.shown).storedView()
  }

  /**
   * Brings the editor up to date.
   * @param isOwn whether the change is local, such as an undo. If so, the caret moves to it.
   */
  show(isOwn = false): void {
    const view = this.#view
    if (this.#isWriting || this.#isOver || !this.#source.isReady) return
    this.#showAbsence()
    if (!this.isReady) return
    readCaret(view)
    const composing = isComposing(view)
    if (!this.#flush(composing)) return
    if (!composing) {
      for (const repair of this.#repairs.takeDue(this.text, view.state.schema)) this.#changeAutomatically(repair)
      if (this.#source.isLoaded && this.#values.release(this.text)) this.#binding = Binding.of(this.#binding.doc)
    }
    const { text } = this
    const { tr: rendered, binding } = this.#binding.render(text)
    const isOpening = !this.#hasShown && this.#caret === undefined && view.state.doc.textContent === ''
    this.#hasShown = true
    if (!rendered.docChanged) {
      this.#binding = binding
      this.#rememberCaret()
    } else if (!composing || !touchesCaretBlock(view, rendered)) {
      const { state } = view
      const { tr } = state
      for (const step of rendered.steps) tr.step(step)
      if (isOpening) placeCaretAtStart(tr)
      // When undo restores text at the caret, the caret should end up after that text.
      if (!isOwn || tr.mapping.mapResult(state.selection.head).deletedAcross)
        this.#caret?.restore(state, tr, binding, text)
      if (isOwn && view.hasFocus?.()) this.#followChange(tr, binding)
      else if (state.storedMarks) tr.setStoredMarks(state.storedMarks)
      keepDragCurrent(view, tr, () => dispatchRemote(view, tr, binding))
    }
  }

  /** Locks or unlocks the editor if the text has disappeared or returned. */
  #showAbsence(): void {
    const { state } = this.#view
    const absent = this.#source.text === undefined
    if (absent === isAbsent(state)) return
    // A restored record may be a copy, in which cursors into the deleted text mean nothing.
    this.#caret = undefined
    this.#repairs = new Repairs()
    const tr = setAbsent(state, absent)
    dispatchRemote(this.#view, tr, Binding.of(tr.doc))
  }

  #followChange(tr: Transaction, binding: Binding): void {
    const selection = this.#bookmarks.take(tr, binding, this.text)
    this.#bookmarks.add(this.#caret?.bookmark)
    if (selection) tr.setSelection(selection).scrollIntoView()
    else moveCaret(tr)
  }

  #changeAutomatically(mutate: (text: RichText) => void): void {
    try {
      if (this.#source.mayWrite) this.#change(mutate, false)
    } catch (error) {
      this.#reportAutomatic(error)
    }
  }

  /** Defers `show`, because the view cannot accept a transaction in the middle of an update. */
  #showSoon(): void {
    if (this.#isDue) return
    this.#isDue = true
    queueMicrotask(() => {
      this.#isDue = false
      this.show()
    })
  }

  /** Called when the view's state has changed. */
  update(): void {
    const { state } = this.#view
    if (this.#isWriting) return
    if (!this.isReady) {
      markHandled(unhandled(state))
      this.#binding = Binding.of(state.doc)
      return
    }
    const isEdited = state.doc !== this.#binding.doc
    if (!this.#flush(isComposing(this.#view))) return
    if (!isEdited) {
      if (this.#binding.render(this.text).tr.docChanged) this.#showSoon()
      else this.#rememberCaret()
    }
    this.#formerCaret = state.selection.empty ? state.selection.head : undefined
  }

  /** Stores edits that were held back until the end of an IME composition. */
  writeWaiting(): void {
    if (this.isReady && !this.#isWriting && unhandled(this.#view.state).length > 0) this.#flush(false)
  }

  destroy(): void {
    this.writeWaiting()
    this.#isOver = true
  }

  #rememberCaret(): void {
    const [{ state }, { text }] = [this.#view, this]
    const ends = textEnds(state).map((position) => this.#binding.unitAt(text, position))
    this.#caret = new Caret(state, text, ends)
  }

  /** Processes the view's unhandled transactions. Returns false if some must wait for an IME composition to end. */
  #flush(composing: boolean): boolean {
    const view = this.#view
    while (view.state.doc !== this.#binding.doc) {
      const batch = nextBatch(view.state)
      const [first] = batch
      const remote = first && bindingAfter(first)
      if (remote) {
        this.#accept(remote, batch)
        continue
      }
      const rendering = this.#binding.render(this.text)
      if (composing && rendering.tr.docChanged) return false
      if (first?.before === this.#binding.doc) {
        const present = rendering.tr.docChanged ? this.#withCaretBlock(rendering) : rendering
        markHandled(batch)
        this.#write(batch, present, batch.some(isUndoable))
      } else this.#writeState(rendering, first?.before ?? view.state.doc)
    }
    return true
  }

  /** Restores the caret's block if another user deleted it while text was being composed in it. */
  #withCaretBlock(rendering: Rendering): Rendering {
    const caret = this.#caret
    if (!unhandled(this.#view.state).some(inserts) || !caret?.isOrphaned(this.#binding, rendering.binding, this.text))
      return rendering
    this.#changeAutomatically((text) => {
      this.#caret = caret.revived(text)
    })
    return this.#binding.render(this.text)
  }

  /** Writes a document that the application has put into the view without a transaction. */
  #writeState(rendering: Rendering, doc: Node): void {
    const tr = new Transform(this.#binding.doc)
    for (const step of patch(tr.doc, 0, tr.doc.content, doc.content)) tr.step(step)
    this.#write([tr], rendering, true)
    this.#binding = Binding.of(doc)
  }

  /** Acknowledges a remote transaction and handles any transactions that plugins appended to it. */
  #accept(binding: Binding, batch: readonly Transaction[]): void {
    markHandled(batch)
    this.#binding = binding
    if (batch.length > 1) this.#acceptReaction(batch.slice(1))
    if (this.#binding.doc === this.#view.state.doc) this.#rememberCaret()
  }

  #acceptReaction(appended: readonly Transaction[]): void {
    const [edit, { text }] = [asOneEdit(appended), this]
    if (this.#binding.render(text).tr.docChanged) {
      this.#binding = Binding.of(edit.doc)
      this.#showSoon()
      return
    }
    const former = this.#binding.layout
    const { layout, hasValues } = reactionTo(former, edit, arrangedView(text))
    this.#binding = this.#binding.withLayout(layout)
    if (!hasValues || this.#view.editable === false || this.#values.hold(this.text)) return
    this.#changeAutomatically((stored) => {
      // Recompute the blocks, because empty table cells have just been stored and assigned ids.
      const { first, end, blocks } = reactionTo(former, edit, stored)
      stored.replace(first, end, blocks)
    })
  }

  /** Reports a failed plugin edit. Ignores read-only errors: an editor with write access makes the same edit. */
  #reportAutomatic(error: unknown): void {
    if ((error as { code?: unknown }).code !== 'CLIENT_READ_ONLY') this.#source.onError(error)
  }

  #write(transforms: readonly Transform[], { tr: missed, binding: present }: Rendering, undo: boolean): void {
    const [outdated, edit] = [this.#binding, asOneEdit(transforms)]
    // If a plugin maintains an attribute, reverting the attribute makes the plugin set it again. To avoid this loop,
    // such edits never become suggestions, and stay in the editor even if they are not stored.
    const isAutomatic = !undo && isFormatting(outdated.doc, edit)
    const stays = isAutomatic && !missed.docChanged
    this.#binding = stays ? present.withLayout(present.layout.withDoc(edit.doc)) : Binding.of(edit.doc)
    if (!stays) this.#showSoon()
    if (isAutomatic && (!this.#source.mayWrite || this.#values.hold(this.text))) return
    if (undo) this.#bookmarks.add(this.#caret?.bookmark)
    try {
      const rebase = missed.docChanged ? this.#rebase(transforms, outdated, present) : undefined
      const ends = textEnds(this.#view.state).map((position) => rebase?.map(position) ?? position)
      this.#change((text) => {
        const suggest = isAutomatic ? undefined : suggesting.get(this.#view)?.(text)
        const { binding, caret } = this.#store(rebase ? [rebase.tr] : transforms, present, text, suggest)
        const units = caret === undefined ? ends.map((position) => binding.unitAt(text, position)) : [caret, caret]
        this.#caret = new Caret(this.#view.state, text, units)
        if (!rebase && binding.doc === edit.doc) this.#binding = binding
      }, undo)
      if (rebase?.isComplete === false && !isAutomatic)
        this.#source.onError(new Error('formatting was not applied, because the same blocks were changed concurrently'))
    } catch (error) {
      if (isAutomatic) this.#reportAutomatic(error)
      else if (!(error instanceof Refusal)) this.#source.onError(error)
    }
  }

  #rebase(transforms: readonly Transform[], outdated: Binding, present: Binding): Rebase {
    const rebase = new Rebase(outdated.doc, present.doc, this.#caret?.pin(outdated, present, this.text))
    this.#formerCaret &&= rebase.map(this.#formerCaret)
    // Before the first render, the editor's blocks are unrelated to the stored ones, so drop formatting steps.
    const isUnrelated = !this.#hasShown && this.text.length > 0
    for (const step of asOneEdit(transforms).steps) if (!isUnrelated || step instanceof ReplaceStep) rebase.repeat(step)
    return rebase
  }

  /** Returns the binding of the edited document, and the caret's position in the text if the caret has to move. */
  #store(transforms: readonly Transform[], present: Binding, text: RichText, suggest: Suggester | undefined) {
    let binding = present
    if (suggest === undefined) {
      for (const edit of editsOf(transforms)) {
        const writer = separatingWriter(text, binding.doc)
        const write = (): Binding => binding.write(edit, text, writer, this.#repairs)
        binding = aroundEdits.get(this.#view)?.(edit, binding, text, write) ?? write()
      }
      const complete = afterNextEdit.get(this.#view)
      afterNextEdit.delete(this.#view)
      complete?.(transforms, binding, text)
    } else {
      const former = this.#formerCaret === undefined ? undefined : present.unitAt(text, this.#formerCaret)
      return suggest(asOneEdit(withoutTrailingNode(transforms)), present, former)
    }
    return { binding, caret: undefined }
  }

  #change(mutate: (text: RichText) => void, undo: boolean): void {
    this.#isWriting = true
    try {
      this.#source.change(
        () => {
          const { text } = this
          settleTables(text)
          mutate(text)
        },
        { undo },
      )
    } finally {
      this.#isWriting = false
    }
  }
}

const inserts = ({ steps }: Transform): boolean =>
  steps.some((step) => step instanceof ReplaceStep && step.slice.size > 0)

/** Returns whether `tr` changes the caret's block, which would make the browser end an IME composition. */
function touchesCaretBlock({ state }: EditorView, tr: Transform): boolean {
  const { $head } = state.selection
  return tr.doc.resolve(tr.mapping.map($head.pos)).parent !== $head.parent
}
