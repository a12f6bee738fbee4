/** Random edits with the commands of real editor packages. */
import * as fc from 'fast-check'
import { joinBackward, joinForward, lift, setBlockType, splitBlock, toggleMark, wrapIn } from 'prosemirror-commands'
import type { Node, NodeType } from 'prosemirror-model'
import { liftListItem, sinkListItem, splitListItem, wrapInList } from 'prosemirror-schema-list'
import { type Command, NodeSelection, TextSelection } from 'prosemirror-state'
import { expect } from 'vitest'
import { Editor, makeDoc, nodes } from './editor.ts'

const node = (name: string): NodeType => nodes.nodes[name] as NodeType
const remove: Command = (state, dispatch) => {
  dispatch?.(state.tr.deleteSelection())
  return true
}
/** Drag and drop of a block. */
const dropAtEnd: Command = (state, dispatch) => {
  const block = state.selection.$from.node(1)
  const tr = state.tr.delete(state.selection.$from.before(1), state.selection.$from.after(1))
  dispatch?.(tr.insert(tr.doc.content.size, block))
  return true
}
/** A copy of a node around the caret, as an editor adds rows, items and cells: first, last or beside it. */
const insertCopy =
  (place: 'first' | 'last' | 'behind'): Command =>
  (state, dispatch) => {
    const { $from } = state.selection
    const depth = Math.min($from.depth, 1 + ($from.pos % 3))
    if (depth === 0) return false
    const at = { first: $from.start(depth - 1), last: $from.end(depth - 1), behind: $from.after(depth) }[place]
    dispatch?.(state.tr.insert(at, $from.node(depth)))
    return true
  }
/** The containers around the caret change places with their neighbours. */
const swapWithNext: Command = (state, dispatch) => {
  const { $from } = state.selection
  const depth = Math.min($from.depth, 1 + ($from.pos % 2))
  if (depth === 0 || $from.indexAfter(depth - 1) >= $from.node(depth - 1).childCount) return false
  const next = $from.node(depth - 1).child($from.indexAfter(depth - 1))
  const end = $from.after(depth)
  dispatch?.(state.tr.delete(end, end + next.nodeSize).insert($from.before(depth), next))
  return true
}
const insertLeaf =
  (name: string): Command =>
  (state, dispatch) => {
    dispatch?.(state.tr.replaceSelectionWith(node(name).create(name === 'image' ? { src: 'x' } : null)))
    return true
  }

const commands: Readonly<Record<string, Command>> = {
  split: splitBlock,
  joinBackward,
  joinForward,
  lift,
  heading: setBlockType(node('heading'), { level: 2 }),
  paragraph: setBlockType(node('paragraph')),
  code: setBlockType(node('code_block')),
  bold: toggleMark(nodes.marks.strong as never),
  italic: toggleMark(nodes.marks.em as never),
  link: toggleMark(nodes.marks.link as never, { href: 'u' }),
  quote: wrapIn(node('blockquote')),
  bullets: wrapInList(node('bullet_list')),
  numbers: wrapInList(node('ordered_list')),
  splitItem: splitListItem(node('list_item')),
  sink: sinkListItem(node('list_item')),
  liftItem: liftListItem(node('list_item')),
  remove,
  dropAtEnd,
  copyFirst: insertCopy('first'),
  copyLast: insertCopy('last'),
  copyBehind: insertCopy('behind'),
  swapWithNext,
  rule: insertLeaf('horizontal_rule'),
  image: insertLeaf('image'),
  break: insertLeaf('hard_break'),
}

export const step = fc.record({
  who: fc.nat({ max: 2 }),
  does: fc.constantFrom('type', 'type', 'type', 'meet', 'meet', 'selectNode', ...Object.keys(commands)),
  at: fc.double({ min: 0, max: 1, noNaN: true }),
  size: fc.nat({ max: 6 }),
  text: fc.constantFrom('a', 'b', 'aa', '😀'),
})
export type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

/** Does a step in an editor. To meet others is left to the caller. */
export function take(editor: Editor, { does, at, size, text }: Step): void {
  const { doc } = editor.state
  const from = outsidePair(doc, Math.round(at * doc.content.size))
  const $from = doc.resolve(from)
  if (does === 'selectNode') {
    if ($from.nodeAfter && NodeSelection.isSelectable($from.nodeAfter)) {
      editor.view.dispatch(editor.state.tr.setSelection(NodeSelection.create(doc, from)))
    }
    return
  }
  if (!(editor.state.selection instanceof NodeSelection)) {
    const $to = doc.resolve(outsidePair(doc, Math.min(doc.content.size, from + size)))
    editor.view.dispatch(editor.state.tr.setSelection(TextSelection.between($from, $to)))
  }
  if (does === 'type') editor.type(text)
  else editor.run(commands[does] as Command)
}

/** Browsers put no caret between the halves of a character. */
function outsidePair(doc: Node, position: number): number {
  const [before = ''] = doc.textBetween(Math.max(0, position - 1), position)
  return before >= '\ud800' && before < '\udc00' ? position - 1 : position
}

/** An editor shows the same as one that has just been opened. */
export async function expectSame(editor: Editor): Promise<void> {
  const { state, doc } = await editor.ready()
  state.doc.check()
  const copy = makeDoc('fresh')
  if (doc.version().size > 0) copy.apply(doc.snapshot())
  const fresh = await new Editor(copy).ready()
  expect(state.doc.toJSON()).toEqual(fresh.state.doc.toJSON())
  fresh.close()
}
