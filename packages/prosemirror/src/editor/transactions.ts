/** The transactions of an editor that the binding has not handled yet, and who caused each. */
import { type EditorState, PluginKey, type StateField, type Transaction } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import type { Binding } from '../binding.ts'

export const key: PluginKey<readonly Transaction[]> = new PluginKey('joinery')

/** Marks the transactions that show the stored text. Applications read it, so its name stays. */
const REMOTE = 'joinery$'

const handled = new WeakSet<Transaction>()
const bindings = new WeakMap<Transaction, Binding>()

/** It only collects: a state may be speculative, and counts once a view shows it. */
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

/** The binding of the document that a remote transaction gives. */
export const bindingAfter = (tr: Transaction): Binding | undefined => bindings.get(tr)

/** The first unhandled transactions that belong together: a remote one with what was appended to it, or the user's. */
export function nextBatch(state: EditorState): Transaction[] {
  const all = unhandled(state)
  const [first] = all
  if (first === undefined) return all
  const isOther = (tr: Transaction): boolean => bindings.has(tr) || isUndoable(tr) !== isUndoable(first)
  const end = all.findIndex((tr) => (bindings.has(first) ? rootOf(tr) !== first : isOther(tr)))
  return end < 0 ? all : all.slice(0, end)
}

/** Filters are for the user's edits, and ProseMirror has no flag to skip them. So the state's method is shadowed. */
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
