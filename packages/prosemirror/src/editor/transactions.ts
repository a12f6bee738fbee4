/** Tracks the editor transactions that the binding has not handled yet, and their origins. */
import { type EditorState, PluginKey, type StateField, type Transaction } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import type { Binding } from '../binding.ts'

export const key: PluginKey<readonly Transaction[]> = new PluginKey('joinery')

/** The meta key of transactions that render the stored text. Applications read it, so do not rename it. */
const REMOTE = 'joinery$'

const handled = new WeakSet<Transaction>()
const bindings = new WeakMap<Transaction, Binding>()

/** Queues transactions until a view shows the resulting state, because some states are never shown. */
export const transactionLog: StateField<readonly Transaction[]> = {
  init: () => [],
  apply: (tr, log) => (tr.docChanged ? [...log.filter((each) => !handled.has(each)), tr] : log),
}

export const unhandled = (state: EditorState): Transaction[] =>
  key.getState(state)?.filter((tr) => !handled.has(tr)) ?? []

export function markHandled(transactions: readonly Transaction[]): void {
  for (const tr of transactions) handled.add(tr)
}

const rootOf = (tr: Transaction): Transaction => tr.getMeta('appendedTransaction') ?? tr

/**
 * Whether a transaction shows a change that was not made in this editor (another person's edit, an undo, the initial
 * text), or was appended to such a transaction.
 */
export const isRemoteTransaction = (tr: Transaction): boolean => rootOf(tr).getMeta(REMOTE) === true

export const isUndoable = (tr: Transaction): boolean => rootOf(tr).getMeta('addToHistory') !== false

/** Returns the binding for the document that results from a remote transaction. */
export const bindingAfter = (tr: Transaction): Binding | undefined => bindings.get(tr)

/** Returns the next batch: a remote transaction with those appended to it, or a run of the user's transactions. */
export function nextBatch(state: EditorState): Transaction[] {
  const all = unhandled(state)
  const [first] = all
  if (first === undefined) return all
  const isOther = (tr: Transaction): boolean => bindings.has(tr) || isUndoable(tr) !== isUndoable(first)
  const end = all.findIndex((tr) => (bindings.has(first) ? rootOf(tr) !== first : isOther(tr)))
  return end < 0 ? all : all.slice(0, end)
}

/** Dispatches a remote transaction, temporarily overriding `filterTransaction` so that plugins cannot block it. */
export function dispatchRemote(view: EditorView, tr: Transaction, binding: Binding): void {
  const { state } = view
  bindings.set(tr, binding.withLayout(binding.layout.withDoc(tr.doc)))
  tr.setMeta(REMOTE, true).setMeta('addToHistory', false).setMeta('preventAutolink', true)
  Reflect.set(state, 'filterTransaction', () => true)
  try {
    view.dispatch(tr)
  } finally {
    Reflect.deleteProperty(state, 'filterTransaction')
  }
}
