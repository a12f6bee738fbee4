/** Tracks the editor transactions that the binding has not handled yet, and their origins. */
import { type EditorState, PluginKey, type StateField, type Transaction } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import type { Binding } from '../binding.ts'

interface SyncState {
  /** Transactions are queued until a view shows the resulting state, because some states are never shown. */
  readonly log: readonly Transaction[]
  /** Whether the text does not exist, for example because its record was deleted. */
  readonly isAbsent: boolean
}

export const key: PluginKey<SyncState> = new PluginKey('joinery')

/** The meta key of transactions that render the stored text. Applications read it, so do not rename it. */
const REMOTE = 'joinery$'
/** The meta key that sets `isAbsent`. */
const ABSENT = 'joinery-absent'

const handled = new WeakSet<Transaction>()
const bindings = new WeakMap<Transaction, Binding>()

export const syncState: StateField<SyncState> = {
  init: () => ({ log: [], isAbsent: false }),
  apply: (tr, { log, isAbsent }) => ({
    log: tr.docChanged ? [...log.filter((each) => !handled.has(each)), tr] : log,
    isAbsent: tr.getMeta(ABSENT) ?? isAbsent,
  }),
}

export const isAbsent = (state: EditorState): boolean => key.getState(state)?.isAbsent === true

/** Returns a transaction that empties and locks the editor, or unlocks it. */
export function setAbsent({ tr, doc }: EditorState, absent: boolean): Transaction {
  if (absent) tr.replaceWith(0, doc.content.size, doc.type.createAndFill()?.content ?? [])
  return tr.setMeta(ABSENT, absent)
}

export const unhandled = (state: EditorState): Transaction[] =>
  key.getState(state)?.log.filter((tr) => !handled.has(tr)) ?? []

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
