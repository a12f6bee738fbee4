/** A ProseMirror plugin that keeps an editor and a rich text of a document the same. */
import type { RichText } from '@joinery/core'
import { type EditorState, Plugin, PluginKey, Selection, TextSelection, type Transaction } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import { Binding, type Hint, type Suggested, type SuggestingWriter } from './binding.ts'
import { Composition } from './composition.ts'
import { readCaret } from './read-caret.ts'

/** What the plugin needs of a document. `R` is its root. */
export interface BoundDocument<R> {
  readonly root: R
  readonly ready?: Promise<void>
  readonly isReady?: boolean
  change(mutate: (root: R) => void): unknown
  subscribe(listener: (event: { readonly origin: string }) => void): () => void
}

export interface RichTextPluginOptions {
  /** Told when an edit could not be made, as by somebody who may only read. The editor then shows the text as it is. */
  readonly onError?: (error: unknown) => void
}

const key = new PluginKey<Hint | undefined>('joinery')
/** Marks transactions that show what others did. */
const SHOWN = 'joinery$'

/**
 * Shows a rich text in an editor, whose edits go into the document. Use it without the history of ProseMirror: undo of the document takes back only what was done
 * here.
 *
 *     new EditorState.create({ schema, plugins: [richTextPlugin(doc, (root) => root.body), …] })
 */
export function richTextPlugin<R>(
  doc: BoundDocument<R>,
  select: (root: R) => RichText,
  { onError = reportLater }: RichTextPluginOptions = {},
): Plugin<Hint | undefined> {
  return new Plugin<Hint | undefined>({
    key,
    state: {
      init: () => undefined,
      apply(tr, hint) {
        if (!tr.docChanged) return hint
        let [at, end] = [Number.POSITIVE_INFINITY, 0]
        tr.mapping.maps[0]?.forEach((from, to) => {
          at = Math.min(at, from)
          end = Math.max(end, to)
        })
        return { doc: tr.before, at, end: tr.steps.length === 1 && at <= end ? end : undefined }
      },
    },
    view: (view) => new Attached(view, doc, select, onError),
    props: {
      handleDOMEvents: { compositionend: (view) => void attached.get(view)?.composed() },
    },
  })
}

function reportLater(error: unknown): void {
  queueMicrotask(() => {
    throw error
  })
}

/** ProseMirror reads the page 20 ms after the end of a composition. */
const COMPOSED_MS = 50

/** What the plugins of one editor share. */
interface Attachment {
  readonly binding: Binding
  /** With the indices of the stored text as positions, which need no conversion at each keystroke. */
  readonly text: RichText
  /** With the positions that applications use. */
  readonly shown: RichText
  readonly isReady: boolean
  composed(): void
}

/** The binding of each editor. */
export const attached: WeakMap<EditorView, Attachment> = new WeakMap()

/** Editors in which edits are suggestions: what writes these, while that is so. */
export const suggesting: WeakMap<EditorView, (text: RichText) => SuggestingWriter | undefined> = new WeakMap()

class Attached<R> implements Attachment {
  readonly #view: EditorView
  readonly #doc: BoundDocument<R>
  readonly #select: (root: R) => RichText
  readonly #onError: (error: unknown) => void
  readonly binding: Binding
  readonly #end: () => void
  #isWriting = false
  #isOver = false
  /** The paragraph that is being composed. */
  #composition: Composition | undefined
  /** Whether others have written in it. */
  #isHeld = false

  constructor(
    view: EditorView,
    doc: BoundDocument<R>,
    select: (root: R) => RichText,
    onError: (error: unknown) => void,
  ) {
    this.#view = view
    this.#doc = doc
    this.#select = select
    this.#onError = onError
    this.binding = new Binding(view.state.doc)
    this.#end = doc.subscribe((event) => this.#show(event.origin === 'local'))
    attached.set(view, this)
    // Not while the view is being made.
    Promise.resolve(doc.ready).then(() => this.#show(false), onError)
  }

  get isReady(): boolean {
    return !this.#isOver && this.#doc.isReady !== false
  }

  get text(): RichText {
    return this.shown.parts.storedView()
  }

  get shown(): RichText {
    return this.#select(this.#doc.root)
  }

  /** @param isOwn whether it was changed here, outside of the editor, as by undo: then the caret goes there. */
  #show(isOwn: boolean): void {
    if (this.#isWriting || !this.isReady) return
    const { text } = this
    readCaret(this.#view)
    const tr = this.binding.render(this.#view.state, text)
    if (!tr) return
    if (this.#view.composing && this.#composition?.isTouchedBy(tr)) {
      this.#isHeld = true
      return
    }
    if (isOwn && this.#view.hasFocus?.()) moveCaret(tr)
    this.#dispatch(tr, text)
  }

  #dispatch(tr: Transaction, text: RichText): void {
    this.#isWriting = true
    try {
      if (tr.docChanged) this.#view.dispatch(tr.setMeta('addToHistory', false).setMeta(SHOWN, true))
    } finally {
      this.#isWriting = false
    }
    this.binding.settle(this.#view.state, text)
  }

  update(view: EditorView, before?: EditorState): void {
    const { state } = view
    if (this.#isWriting || !this.isReady) return
    if (this.#isHeld) {
      if (!view.composing) this.#meet()
      return
    }
    const suggested = this.binding.isAhead(state) ? this.#write((text) => this.#take(state, text, before)) : undefined
    this.#composition = view.composing ? this.#composed(state, suggested) : undefined
  }

  /** Writes an edit, or suggests it. */
  #take(state: EditorState, text: RichText, before: EditorState | undefined): Suggested | undefined {
    const by = suggesting.get(this.#view)?.(text)
    const hint = key.getState(state)
    if (by === undefined) {
      this.binding.write(state, text, hint)
      return undefined
    }
    const caret = before?.selection.empty ? this.binding.unitAt(text, before.selection.head) : undefined
    return this.binding.suggest(state, text, by, hint, caret)
  }

  /** What was suggested to be deleted shows again. */
  #showSuggested({ caret }: Suggested): void {
    this.#show(false)
    if (caret === undefined || this.#isOver || this.#view.composing) return
    const { state } = this.#view
    const at = this.binding.positionOf(this.text, caret)
    if (at === undefined || (state.selection.empty && state.selection.head === at)) return
    this.#view.dispatch(state.tr.setSelection(TextSelection.near(state.doc.resolve(at))))
  }

  #composed(state: EditorState, suggested: Suggested | undefined): Composition | undefined {
    const { $head } = state.selection
    const unit = $head.parent.isTextblock ? this.binding.unitAt(this.text, $head.start()) : undefined
    return unit === undefined ? undefined : new Composition(state, this.text, unit, suggested?.hidden)
  }

  /** The composition has ended, and others have written in the same paragraph. */
  #meet(): void {
    const { state } = this.#view
    this.#isHeld = false
    this.#write((text) => {
      const by = suggesting.get(this.#view)?.(text)
      this.#composition?.write(state.selection.$head.parent, by ?? text)
      return undefined
    })
    this.#composition = undefined
    this.binding.forget(state)
    queueMicrotask(() => this.#show(false))
  }

  #write(write: (text: RichText) => Suggested | undefined): Suggested | undefined {
    const { state } = this.#view
    let suggested: Suggested | undefined
    this.#isWriting = true
    try {
      this.#doc.change((root) => {
        suggested = write(this.#select(root).parts.storedView())
      })
      this.binding.settle(state, this.text, suggested)
      // The view is in the middle of an update.
      if (suggested) queueMicrotask(() => this.#showSuggested(suggested as Suggested))
    } catch (error) {
      this.binding.forget(state)
      // The view is in the middle of an update.
      queueMicrotask(() => this.#show(false))
      this.#onError(error)
    } finally {
      this.#isWriting = false
    }
    return suggested
  }

  /** The browser has ended a composition. The editor takes over what was composed a little later. */
  composed(): void {
    setTimeout(() => {
      if (!this.#isOver) this.update(this.#view)
    }, COMPOSED_MS)
  }

  destroy(): void {
    this.#isOver = true
    this.#end()
  }
}

/** To the end of what has changed. */
function moveCaret(tr: Transaction): void {
  let end = -1
  for (const [i, map] of tr.mapping.maps.entries()) {
    map.forEach((_from, _to, _start, changed) => {
      end = Math.max(end, tr.mapping.slice(i + 1).map(changed))
    })
  }
  if (end >= 0) tr.setSelection(Selection.near(tr.doc.resolve(Math.min(end, tr.doc.content.size)), -1)).scrollIntoView()
}
