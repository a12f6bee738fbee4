import { EditorSelection, EditorState, type Extension } from '@codemirror/state'

/** A line ends after its carriage return. This keeps carets before it, so that typing does not split a CRLF. */
export const wholeLineEndings: Extension = EditorState.transactionFilter.of((transaction) => {
  const { selection, startState, docChanged } = transaction
  const isInside = (at: number): boolean => at > 0 && transaction.newDoc.sliceString(at - 1, at + 1) === '\r\n'
  if (!selection?.ranges.some(({ anchor, head }) => isInside(anchor) || isInside(head))) return transaction
  const ranges = selection.ranges.map(({ anchor, head }, i) => {
    const stepsForward =
      !docChanged && !transaction.isUserEvent('select.pointer') && startState.selection.ranges[i]?.head === head - 1
    const outside = (at: number): number => (isInside(at) ? at + (stepsForward && at === head ? 1 : -1) : at)
    return EditorSelection.range(outside(anchor), outside(head))
  })
  return [transaction, { selection: EditorSelection.create(ranges, selection.mainIndex), sequential: true }]
})
