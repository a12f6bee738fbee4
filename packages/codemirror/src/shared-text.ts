/** Keeps an editor and a shared text in sync by applying each side's edits to the other. */

import {
  Annotation,
  ChangeSet,
  EditorState,
  type Extension,
  Facet,
  type Text as Lines,
  Prec,
  StateEffect,
  StateField,
  Transaction,
} from '@codemirror/state'
import { type EditorView, logException, type PluginValue, ViewPlugin, type ViewUpdate } from '@codemirror/view'
import { type Patch, type Path, type Text, textDifference } from '@joinery/core'
import { insertTyped } from '@joinery/core/internal'
import { limitUndo, type UndoableDocument } from '@joinery/core/undo'
import { dropCurrentText } from './drop.ts'
import { wholeLineEndings } from './line-endings.ts'
import { ownSteps } from './undo.ts'

/** The document interface that the extension requires. `R` is the type of the root. */
export interface BoundDocument<R> {
  /** The document's fields, from which the bound text is selected. */
  readonly root: R
  /** Resolves when the local copy has loaded. Omit it for a document that is usable at once. */
  readonly ready?: Promise<void>
  /** False until `ready` resolves. */
  readonly isReady?: boolean
  /** The user's permissions. The editor is read-only while they do not allow writing the text. */
  readonly access?: { mayWrite(path?: Path): boolean; subscribe(listener: () => void): () => void }
  /** Runs `mutate` as one atomic change. */
  change(mutate: (root: R) => void): unknown
  /** Calls `listener` after each change to the document. Returns a function that unsubscribes. */
  subscribe(listener: (event: { readonly origin: string; readonly patches: readonly Patch[] }) => void): () => void
}

/** The text that an editor shows, for other extensions; undefined while it is loading or does not exist. */
export const shownText: Facet<() => Text | undefined, () => Text | undefined> = Facet.define({
  combine: ([read = () => undefined]) => read,
})

/** Marks transactions that apply document changes to the editor, so that they are not written back. */
const shown = Annotation.define<true>()

const setLock = StateEffect.define<Lock>()

/** Why the editor accepts no edits: the text does not exist, or the user may not write it. */
type Lock = 'absent' | 'denied' | 'none'

const lock = StateField.define<Lock>({
  create: () => 'none',
  update: (former, tr) => tr.effects.find((effect) => effect.is(setLock))?.value ?? former,
  provide: (field) =>
    Prec.highest([
      EditorState.readOnly.computeN([field], (state) => (state.field(field) === 'none' ? [] : [true])),
      EditorState.changeFilter.of(({ startState }) => startState.field(field) === 'none'),
    ]),
})

const remote = [shown.of(true), Transaction.remote.of(true), Transaction.addToHistory.of(false)]

/** How long to wait after an IME composition ends for CodeMirror to read its last change. */
const COMPOSED_MS = 60

/**
 * Binds an editor to a shared text. Use the document's undo, which reverts only local edits, instead of `history()`.
 *
 *     new EditorView({ extensions: [sharedText(doc, (root) => root.notes), undoKeys()] })
 *
 * @param select returns the text. While it returns undefined, the editor is empty and read-only.
 */
export function sharedText<R>(doc: BoundDocument<R>, select: (root: R) => Text | undefined): Extension {
  const read = (): Text | undefined => (doc.isReady === false ? undefined : select(doc.root))
  return [
    // Treat carriage returns as ordinary characters, so that positions match in the editor and the shared text.
    EditorState.lineSeparator.of('\n'),
    wholeLineEndings,
    dropCurrentText,
    lock,
    ownSteps.of(() => limitUndo(doc as unknown as UndoableDocument<object>, read)),
    shownText.of(read),
    ViewPlugin.define((view) => new SharedText(view, doc, read)),
  ]
}

/**
 * Updates the editor either from patches or by diffing it against the text. Diffing is needed because events can lag: a
 * batch emits its events after its last change, and a change made by a listener has its event queued.
 */
class SharedText<R> implements PluginValue {
  readonly #view: EditorView
  readonly #doc: BoundDocument<R>
  readonly #read: () => Text | undefined
  readonly #end: () => void
  readonly #unwatch: (() => void) | undefined
  #isWriting = false
  /** The number of document events received so far. */
  #events = 0
  #isOver = false
  /** Whether the editor tracks the shared text. False at first, and after an edit fails to be stored. */
  #isCurrent = false
  /** Changes to the text that the editor does not show yet, because they would interrupt an IME composition. */
  #deferred: ChangeSet | undefined
  #timer: ReturnType<typeof setTimeout> | undefined
  /** `follow` applies the patches of queued events. `compare` diffs instead, as the editor may already show them. */
  #turn: 'follow' | 'compare' | undefined

  constructor(view: EditorView, doc: BoundDocument<R>, read: () => Text | undefined) {
    this.#view = view
    this.#doc = doc
    this.#read = read
    this.#end = doc.subscribe(({ patches }) => this.#show(patches))
    this.#unwatch = doc.access?.subscribe(() => this.#beginTurn('compare'))
    // Deferred, because the view is still being constructed.
    Promise.resolve(doc.ready).then(
      () => this.#show([]),
      () => {
        // Ignore load errors here: `doc.ready` reports them to the application.
      },
    )
  }

  /** Updates the editor after a change. `patches` is empty if the whole document was replaced. */
  #show(patches: readonly Patch[]): void {
    this.#events += 1
    const text = this.#read()
    if (this.#isWriting || this.#isOver || this.#turn === 'compare') return
    if (text === undefined) {
      if (this.#doc.isReady !== false) this.#beginTurn('compare')
      return
    }
    const place = text.path()
    // Include patches to ancestors, which may have moved or replaced the text.
    const related = patches.filter(({ path }) => startsWith(place, path))
    const isFollowed = this.#isCurrent && patches.length > 0 && related.every((patch) => this.#follow(patch, place))
    this.#beginTurn(isFollowed ? 'follow' : 'compare')
    if (isFollowed) this.#catchUp()
    else this.#compare()
  }

  /** Queues a patch for the editor. Returns false if the patch is not a valid edit of the editor's text. */
  #follow(patch: Patch, place: Path): boolean {
    const change = patch.path.length === place.length ? changeOf(patch) : undefined
    if (change === undefined || change.to > this.#length) return false
    const changes = ChangeSet.of(change, this.#length, '\n')
    this.#deferred = this.#deferred?.compose(changes) ?? changes
    return true
  }

  /** Sets the update mode until the next microtask, by which time all events have been delivered. */
  #beginTurn(turn: 'follow' | 'compare'): void {
    if (this.#turn === undefined) queueMicrotask(() => this.#endTurn())
    if (this.#turn !== 'compare') this.#turn = turn
  }

  #endTurn(): void {
    const turn = this.#turn
    this.#turn = undefined
    if (turn === 'compare' || this.#length !== this.#read()?.length) this.#compare()
  }

  get #length(): number {
    return this.#deferred?.newLength ?? this.#view.state.doc.length
  }

  /** Applies the deferred changes, unless they touch a line with an active IME composition. */
  #catchUp(): void {
    const [changes, { state, compositionStarted }] = [this.#deferred, this.#view]
    const { from, to } = state.doc.lineAt(state.selection.main.head)
    if (!changes || this.#isOver) return
    if (compositionStarted && changes.touchesRange(from, to)) {
      this.#awaitComposition()
      return
    }
    this.#deferred = undefined
    // Skip transaction filters, which are meant for the user's edits.
    this.#view.dispatch({ changes, annotations: remote, filter: false })
  }

  /** Polls, because an interrupted composition ends without an event. */
  #awaitComposition(): void {
    const next = this.#view.compositionStarted ? () => this.#awaitComposition() : () => this.#catchUp()
    clearTimeout(this.#timer)
    this.#timer = setTimeout(next, COMPOSED_MS)
  }

  #compare(): void {
    const text = this.#read()
    if (this.#isOver || this.#doc.isReady === false) return
    this.#setLock(text === undefined ? 'absent' : this.#doc.access?.mayWrite(text.path()) === false ? 'denied' : 'none')
    this.#isCurrent = text !== undefined
    if (text === undefined) return
    this.#deferred = this.#missing(this.#view.state.doc, text)
    this.#catchUp()
  }

  #setLock(next: Lock): void {
    const { state } = this.#view
    const former = state.field(lock)
    if (former === next) return
    const clears = former === 'absent' || next === 'absent'
    if (clears) this.#deferred = undefined
    const changes = clears ? { from: 0, to: state.doc.length } : []
    this.#view.dispatch({ changes, effects: setLock.of(next), annotations: remote, filter: false })
  }

  /** Returns the changes that turn `lines` into `text`, or undefined if they are equal. */
  #missing(lines: Lines, text: Text): ChangeSet | undefined {
    const [before, after] = [lines.toString(), text.slice()]
    if (before === after) return undefined
    if (this.#deferred?.apply(lines).toString() === after) return this.#deferred
    const { start, end } = textDifference(before, after)
    const change = { from: start, to: before.length - end, insert: after.slice(start, after.length - end) }
    return ChangeSet.of(change, before.length, '\n')
  }

  update({ docChanged, transactions, changes, startState }: ViewUpdate): void {
    const text = this.#read()
    if (!docChanged || text === undefined || transactions.some((tr) => tr.annotation(shown))) return
    this.#isCurrent ||= startState.doc.toString() === text.slice()
    const mayLag = this.#turn !== undefined || (this.#deferred?.newLength ?? changes.length) !== text.length
    if (this.#isCurrent && mayLag) this.#deferred = this.#missing(startState.doc, text)
    const events = this.#events
    const edits = this.#deferred ? changes.map(this.#deferred, true) : changes
    this.#deferred = this.#deferred?.map(changes)
    this.#isWriting = true
    try {
      this.#doc.change(() => {
        edits.iterChanges((fromBefore, toBefore, from, _to, inserted) => {
          // Ignore deletions in a stale editor: its content differs from the stored text.
          if (this.#isCurrent) text.delete(from, toBefore - fromBefore)
          insertTyped(text, Math.min(from, text.length), inserted.sliceString(0, inserted.length, '\n'))
        })
      })
    } catch (error) {
      this.#isCurrent = false
      // Log instead of throwing: CodeMirror disables a plugin that throws, so later edits would not be stored.
      logException(startState, error)
    } finally {
      this.#isWriting = false
    }
    // No event arrived, so the edit failed or its event is queued. Diff later, because the view is still updating.
    if (this.#events === events) this.#beginTurn('compare')
  }

  destroy(): void {
    this.#isOver = true
    clearTimeout(this.#timer)
    this.#end()
    this.#unwatch?.()
  }
}

const startsWith = (path: Path, prefix: Path): boolean => prefix.every((key, i) => key === path[i])

function changeOf(patch: Patch): { from: number; to: number; insert?: string } | undefined {
  if (patch.type === 'insert') return { from: patch.index, to: patch.index, insert: `${patch.value}` }
  return patch.type === 'delete' ? { from: patch.index, to: patch.index + patch.count } : undefined
}
