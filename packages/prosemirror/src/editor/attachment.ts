/** One editor and its rich text: decides when each side gets the changes of the other. */
import type { RichText } from '@joinery/core'
import { arrangedView, settleTables } from '@joinery/core/internal'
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
import { bindingAfter, dispatchRemote, isUndoable, markHandled, nextBatch, unhandled } from './transactions.ts'

/** The rich text of a document. */
export interface Source {
  readonly isReady: boolean
  /** Whether the device has seen what the server has. */
  readonly isLoaded: boolean
  readonly text: RichText
  readonly mayWrite: boolean
  readonly separateStarts: boolean
  change(mutate: (text: RichText) => void, options: { readonly undo: boolean }): void
  onError(error: unknown): void
}

/**
 * Stores an edit as a suggestion, or throws a `Refusal`. Returns the new position of the caret, if that has to move.
 * @param caret its position in the text before the edit.
 */
export type Suggester = (
  edit: Edit,
  present: Binding,
  caret?: number,
) => { binding: Binding; caret?: number | undefined }

/** Rolls back an edit whose author has been told why. */
export class Refusal extends Error {}

export const attached: WeakMap<EditorView, Attachment> = new WeakMap()

/** Editors that can suggest. The function returns undefined while edits are made directly. */
export const suggesting: WeakMap<EditorView, (text: RichText) => Suggester | undefined> = new WeakMap()

/** Wraps the write of each direct edit of an editor. */
export const aroundEdits: WeakMap<
  EditorView,
  (edit: Edit, before: Binding, text: RichText, write: () => Binding) => Binding
> = new WeakMap()

/** Adds to the next direct edit of an editor, in the same change. It gets the binding of the edited document. */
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
    // ProseMirror creates the views of all plugins again when one is added.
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

  get isReady(): boolean {
    return !this.#isOver && this.#source.isReady
  }

  /** With the positions that applications use. */
  get shown(): RichText {
    return this.#source.text
  }

  /** With the indices of the stored text as positions, which need no conversion at each keystroke. */
  get text(): RichText {
    return this.shown.parts.storedView()
  }

  /**
   * Brings the editor up to date.
   * @param isOwn whether the change was made on this device, as by undo. Then the caret goes there.
   */
  show(isOwn = false): void {
    const view = this.#view
    if (this.#isWriting || !this.isReady) return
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
      // Text that undo restores at the caret goes before it.
      if (!isOwn || tr.mapping.mapResult(state.selection.head).deletedAcross)
        this.#caret?.restore(state, tr, binding, text)
      if (isOwn && view.hasFocus?.()) this.#followChange(tr, binding)
      else if (state.storedMarks) tr.setStoredMarks(state.storedMarks)
      keepDragCurrent(view, tr, () => dispatchRemote(view, tr, binding))
    }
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

  /** The view is in the middle of an update, in which it takes no transaction. */
  #showSoon(): void {
    if (this.#isDue) return
    this.#isDue = true
    queueMicrotask(() => {
      this.#isDue = false
      this.show()
    })
  }

  /** The state of the view has changed. */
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

  /** Stores the edits that wait for the end of a composition. */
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

  /** Handles the transactions that the view shows. Returns false if some wait for the end of a composition. */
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

  /** Text that was composed in a block that others have deleted meanwhile needs the block back. */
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

  /** The view shows a rendering, and what plugins have appended to it. */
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
      // Empty cells have only now been stored, and have ids.
      const { first, end, blocks } = reactionTo(former, edit, stored)
      stored.replace(first, end, blocks)
    })
  }

  /** A reader sees what plugins add, and a writer's editor stores its own. */
  #reportAutomatic(error: unknown): void {
    if ((error as { code?: unknown }).code !== 'CLIENT_READ_ONLY') this.#source.onError(error)
  }

  #write(transforms: readonly Transform[], { tr: missed, binding: present }: Rendering, undo: boolean): void {
    const [outdated, edit] = [this.#binding, asOneEdit(transforms)]
    // A plugin that maintains an attribute sets it again whenever it is reverted. So that is never a suggestion, and it
    // stays in the editor if it is not stored.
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
    // The blocks of an editor that has not shown the text yet are not the stored ones, so their formatting is dropped.
    const isUnrelated = !this.#hasShown && this.text.length > 0
    for (const step of asOneEdit(transforms).steps) if (!isUnrelated || step instanceof ReplaceStep) rebase.repeat(step)
    return rebase
  }

  /** Returns the binding of the edited document, and the caret's position in the text if that has to move. */
  #store(transforms: readonly Transform[], present: Binding, text: RichText, suggest: Suggester | undefined) {
    let binding = present
    if (suggest === undefined) {
      for (const edit of editsOf(transforms)) {
        const writer = this.#source.separateStarts ? separatingWriter(text, binding.doc) : text.replace.bind(text)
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
        ({ parts }) => {
          const text = parts.storedView()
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

/** Browsers end a composition when its block is changed or drawn again. */
function touchesCaretBlock({ state }: EditorView, tr: Transform): boolean {
  const { $head } = state.selection
  return tr.doc.resolve(tr.mapping.map($head.pos)).parent !== $head.parent
}
