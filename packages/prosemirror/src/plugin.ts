/** A ProseMirror plugin that keeps an editor in sync with a document's rich text. */

import type { Path, RichText } from '@joinery/core'
import { partsOf } from '@joinery/core/internal'
import { limitUndo, type UndoableDocument } from '@joinery/core/undo'
import { Plugin } from 'prosemirror-state'
import { Attachment, attached, type Source } from './editor/attachment.ts'
import { beginComposition, endComposition, ignoreExit } from './editor/composition.ts'
import { isAbsent, isRemoteTransaction, key, syncState, unhandled } from './editor/transactions.ts'
import { handleNativeUndo, type UndoSteps } from './undo.ts'
import { keepsText } from './write/reaction.ts'

/** The document interface that the plugin requires. `R` is the type of its root. */
export interface BoundDocument<R> {
  /** The document's fields, from which the bound text is selected. */
  readonly root: R
  /** Resolves when the local copy has loaded. Omit it for a document that is usable at once. */
  readonly ready?: Promise<void>
  /** False until `ready` resolves. */
  readonly isReady?: boolean
  /** Resolves once the server's copy has arrived or is known not to exist. */
  readonly loaded?: Promise<void>
  /** An undo manager. If it implements `UndoSteps`, the editor undoes its own edits with it. */
  readonly undo?: unknown
  /** The user's permissions. The editor is read-only while they do not allow writing the text. */
  readonly access?: { mayWrite(path?: Path): boolean; subscribe?(listener: () => void): () => void }
  /** Runs `mutate` as one atomic change. */
  change(mutate: (root: R) => void, options?: { readonly undo?: boolean }): unknown
  /** Calls `listener` after each change to the document. Returns a function that unsubscribes. */
  subscribe(listener: (event: { readonly origin: string }) => void): () => void
}

/** Options of `richTextPlugin`. */
export interface RichTextPluginOptions {
  /** Called when an edit cannot be stored, for example without write access. The editor then reverts it. */
  readonly onError?: (error: unknown) => void
  /** What the editor's undo reverts. By default, only edits of this text; pass `doc.undo` for all. */
  readonly undo?: UndoSteps | undefined
}

/**
 * Shows a rich text in an editor, and stores the user's edits in it. Leave out `prosemirror-history`: the document's
 * undo reverts only what was done on this device.
 *
 *     EditorState.create({ schema, plugins: [richTextPlugin(doc, (root) => root.body), …] })
 *
 * @param select returns the text. While it returns undefined, the editor is empty and read-only.
 */
export function richTextPlugin<R>(
  doc: BoundDocument<R>,
  select: (root: R) => RichText | undefined,
  { onError = reportLater, undo = undoOf(doc, select) }: RichTextPluginOptions = {},
): Plugin {
  let isLoaded = doc.loaded === undefined
  const source: Source = {
    get isReady() {
      return doc.isReady !== false
    },
    get isLoaded() {
      return isLoaded
    },
    get text() {
      return select(doc.root)
    },
    get mayWrite() {
      const { text } = this
      return text !== undefined && doc.access?.mayWrite(partsOf(text).text.path()) !== false
    },
    change(mutate, options) {
      if (!this.mayWrite)
        throw Object.assign(new Error('the user is not allowed to edit this text'), { code: 'CLIENT_READ_ONLY' })
      doc.change(mutate, options)
    },
    onError,
  }
  return new Plugin({
    key,
    state: syncState,
    undo,
    filterTransaction(tr, state) {
      if (isAbsent(state) && tr.docChanged) return false
      const previous = unhandled(state).at(-1)
      return !(tr.docChanged && previous && isRemoteTransaction(previous)) || keepsText(tr.before, tr)
    },
    view(view) {
      const attachment = new Attachment(view, source)
      const unsubscribe = doc.subscribe(({ origin }) => attachment.show(origin === 'local'))
      // Updating the view makes it ask again whether it is editable.
      const unwatch = doc.access?.subscribe?.(() => view.updateState(view.state))
      // Defer, because a view cannot accept transactions while it is being created.
      Promise.resolve(doc.ready).then(() => attachment.show(), onError)
      doc.loaded?.then(
        () => {
          isLoaded = true
          attachment.show()
        },
        () => {
          // Ignore the error: the document's status already reports that it was refused or closed.
        },
      )
      return {
        update: () => attachment.update(),
        destroy() {
          unsubscribe()
          unwatch?.()
          ignoreExit(view)
          attachment.destroy()
        },
      }
    },
    props: {
      editable: (state) => !isAbsent(state) && (!source.isReady || source.text === undefined || source.mayWrite),
      handleDOMEvents: {
        beforeinput: (view, event) => handleNativeUndo(event, undo, view.editable && source.mayWrite),
        compositionstart: (view) => beginComposition(view, () => attached.get(view)?.writeWaiting()),
        compositionend: (view) => endComposition(view, () => attached.get(view)?.show()),
      },
    },
  })
}

/** Returns the undo of one text, if the document has an undo history. */
export function undoOf<R>(doc: BoundDocument<R>, select: (root: R) => RichText | undefined): UndoSteps | undefined {
  if (typeof (doc.undo as Partial<UndoSteps> | undefined)?.undo !== 'function') return undefined
  return limitUndo(doc as UndoableDocument<R & object>, select)
}

function reportLater(error: unknown): void {
  queueMicrotask(() => {
    throw error
  })
}
