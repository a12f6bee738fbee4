import { EditorState, type Extension } from '@codemirror/state'

/** Updates dropped text with remote edits made during the drag. By default, CodeMirror inserts the stale text. */
export const dropCurrentText: Extension = EditorState.transactionFilter.of((transaction) => {
  if (!transaction.isUserEvent('move.drop')) return transaction
  const { startState } = transaction
  const deletions: { from: number; to: number }[] = []
  let [at, dropped] = [0, '']
  transaction.changes.iterChanges((from, to, _start, _end, inserted) => {
    if (from < to) deletions.push({ from, to })
    if (inserted.length > 0) [at, dropped] = [from, inserted.toString()]
  }, true)
  const insert = deletions.map(({ from, to }) => startState.sliceDoc(from, to)).join('')
  if (insert === dropped || dropped === '') return transaction
  const changes = startState.changes([deletions, { from: at, insert }])
  return { changes, selection: { anchor: changes.mapPos(at, -1), head: changes.mapPos(at, 1) }, userEvent: 'move.drop' }
})
