/** Carriage returns count as line content. These extensions keep typing and deleting from splitting a CRLF. */
import { EditorSelection, EditorState, type Extension, Prec, type Text } from '@codemirror/state'
import { Decoration, EditorView, MatchDecorator, ViewPlugin, type ViewUpdate } from '@codemirror/view'

const ATOM = Decoration.mark({})

const isInside = (doc: Text, at: number): boolean => at > 0 && doc.sliceString(at - 1, at + 1) === '\r\n'

/** If the End key or a click puts the caret inside a CRLF, moves it in front of the carriage return. */
const caretsBefore = EditorState.transactionFilter.of((transaction) => {
  const { selection } = transaction
  if (selection === undefined) return transaction
  const outside = (at: number): number => (isInside(transaction.newDoc, at) ? at - 1 : at)
  const ranges = selection.ranges.map(({ anchor, head }) => EditorSelection.range(outside(anchor), outside(head)))
  if (selection.ranges.every(({ from, to }) => outside(from) === from && outside(to) === to)) return transaction
  return [transaction, { selection: EditorSelection.create(ranges, selection.mainIndex), sequential: true }]
})

/** Makes the left and right arrows, Backspace and Delete treat a CRLF as one character. */
const atomsAtCarets = EditorView.atomicRanges.of(({ state: { doc, selection } }) => {
  const middles = selection.ranges.flatMap(({ head }) => [head - 1, head + 1]).filter((at) => isInside(doc, at))
  return Decoration.set(
    middles.map((at) => ATOM.range(at - 1, at + 1)),
    true,
  )
})

const RETURNS = new MatchDecorator({ regexp: /\r/g, decoration: Decoration.replace({}) })

/** Keeps carriage returns out of the DOM: in a text node, they make CodeMirror interrupt IME composition. */
const hiddenReturns = ViewPlugin.define(
  (view) => ({
    hidden: RETURNS.createDeco(view),
    update(update: ViewUpdate) {
      this.hidden = RETURNS.updateDeco(update, this.hidden)
    },
  }),
  { decorations: ({ hidden }) => hidden },
)

export const wholeLineEndings: Extension = [caretsBefore, atomsAtCarets, Prec.lowest(hiddenReturns)]
