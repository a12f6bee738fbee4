/** Keeps the document of an editor and a text the same: each side gets the edits of the other as they were made. */

import {
  Annotation,
  ChangeSet,
  type ChangeSpec,
  EditorState,
  type Extension,
  Facet,
  Transaction,
} from '@codemirror/state'
import { type EditorView, logException, type PluginValue, ViewPlugin, type ViewUpdate } from '@codemirror/view'
import { type Patch, type Text, textDifference } from '@joinery/core'
import { dropCurrentText } from './drop.ts'
import { wholeLineEndings } from './line-endings.ts'

/** What the extension needs of a document. `R` is its root. */
export interface BoundDocument<R> {
  readonly root: R
  readonly ready?: Promise<void>
  readonly isReady?: boolean
  change(mutate: (root: R) => void): unknown
  subscribe(listener: (event: { readonly origin: string; readonly patches: readonly Patch[] }) => void): () => void
}

/** The text that an editor shows, for other extensions; undefined before the document is loaded. */
export const shownText: Facet<() => Text | undefined, () => Text | undefined> = Facet.define({
  combine: ([read = () => undefined]) => read,
})

/** Marks changes that show what others wrote. */
const shown = Annotation.define<true>()

/** CodeMirror reads the last change of a composition within this time. */
const COMPOSED_MS = 60

/**
 * Shows a text in an editor, whose edits go into the document. Use it without `history()`: undo of the document takes back only what was done here.
 *
 *     new EditorView({ extensions: [sharedText(doc, (root) => root.notes), undoKeys(doc.undo)] })
 */
export function sharedText<R>(doc: BoundDocument<R>, select: (root: R) => Text): Extension {
  const read = (): Text | undefined => (doc.isReady === false ? undefined : select(doc.root))
  return [
    // Carriage returns are characters of the text, so that positions are the same on both sides.
    EditorState.lineSeparator.of('\n'),
    wholeLineEndings,
    dropCurrentText,
    shownText.of(read),
    ViewPlugin.define((view) => new SharedText(view, doc, read), {
      eventObservers: {
        compositionend() {
          setTimeout(() => this.catchUp(), COMPOSED_MS)
        },
      },
    }),
  ]
}

class SharedText<R> implements PluginValue {
  readonly #view: EditorView
  readonly #doc: BoundDocument<R>
  readonly #read: () => Text | undefined
  readonly #end: () => void
  #isWriting = false
  #isOver = false
  /** False until the editor shows the text, and after an edit that could not be stored. */
  #isCurrent = false
  /** Changes of the text that the editor does not show yet, because they would end a composition. */
  #deferred: ChangeSet | undefined

  constructor(view: EditorView, doc: BoundDocument<R>, read: () => Text | undefined) {
    this.#view = view
    this.#doc = doc
    this.#read = read
    this.#end = doc.subscribe(({ patches }) => this.#show(patches))
    // Not while the view is being made.
    Promise.resolve(doc.ready).then(
      () => this.#show([]),
      () => {
        // The document cannot be loaded, which `doc.ready` reports to the application.
      },
    )
  }

  /** @param patches of one change. Without those of the text, both sides are compared. */
  #show(patches: readonly Patch[]): void {
    const text = this.#read()
    if (text === undefined || this.#isWriting || this.#isOver) return
    if (!this.#isCurrent) {
      this.#compare(text)
      return
    }
    const place = JSON.stringify(text.path())
    const own = patches.filter(({ path }) => JSON.stringify(path) === place)
    if (patches.length > 0 && own.length === 0) return
    for (const patch of own) {
      const change = changeOf(patch)
      if (change === undefined) continue
      const changes = ChangeSet.of(change, this.#length, '\n')
      this.#deferred = this.#deferred?.compose(changes) ?? changes
      this.catchUp()
    }
    // Also after the text was replaced as a whole, as by another key of a map.
    if (this.#length !== text.length || own.length === 0) this.#compare(text)
  }

  get #length(): number {
    return this.#deferred?.newLength ?? this.#view.state.doc.length
  }

  /** Shows the deferred changes, unless they are in the line of a composition. */
  catchUp(): void {
    const [changes, { state, compositionStarted }] = [this.#deferred, this.#view]
    const { from, to } = state.doc.lineAt(state.selection.main.head)
    if (!changes || this.#isOver || (compositionStarted && changes.touchesRange(from, to))) return
    this.#deferred = undefined
    this.#dispatch(changes)
  }

  #compare(text: Text): void {
    const [before, after] = [this.#view.state.doc.toString(), text.slice()]
    this.#isCurrent = true
    this.#deferred = undefined
    if (before === after) return
    const { start, end } = textDifference(before, after)
    this.#dispatch({ from: start, to: before.length - end, insert: after.slice(start, after.length - end) })
  }

  #dispatch(changes: ChangeSpec): void {
    const annotations = [shown.of(true), Transaction.remote.of(true), Transaction.addToHistory.of(false)]
    // Filters are for the user's edits.
    this.#view.dispatch({ changes, annotations, filter: false })
  }

  update({ docChanged, transactions, changes, startState }: ViewUpdate): void {
    const text = this.#read()
    if (!docChanged || text === undefined || transactions.some((tr) => tr.annotation(shown))) return
    this.#isCurrent ||= startState.doc.toString() === text.slice()
    const edits = this.#deferred ? changes.map(this.#deferred, true) : changes
    this.#deferred = this.#deferred?.map(changes)
    this.#isWriting = true
    try {
      this.#doc.change(() => {
        edits.iterChanges((fromBefore, toBefore, from, _to, inserted) => {
          // What the user deletes in an editor that is not current is not the stored text.
          if (this.#isCurrent) text.delete(from, toBefore - fromBefore)
          text.insert(Math.min(from, text.length), inserted.sliceString(0, inserted.length, '\n'))
        })
      })
    } catch (error) {
      this.#isCurrent = false
      // The view is in the middle of an update.
      queueMicrotask(() => this.#compare(text))
      // CodeMirror would turn off a plugin that throws, and later edits would not be stored.
      logException(startState, error)
    } finally {
      this.#isWriting = false
    }
  }

  destroy(): void {
    this.#isOver = true
    this.#end()
  }
}

function changeOf(patch: Patch): ChangeSpec | undefined {
  if (patch.type === 'insert') return { from: patch.index, insert: `${patch.value}` }
  return patch.type === 'delete' ? { from: patch.index, to: patch.index + patch.count } : undefined
}
