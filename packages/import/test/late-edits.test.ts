// Integration test: runs editors in jsdom.
// @vitest-environment jsdom
/** An edit in TipTap on Yjs, imported late, merges with a newer one as it would between two Joinery editors. */
import type { RichNode } from '@joinery/core'
import { Editor } from '@tiptap/core'
import Image from '@tiptap/extension-image'
import { TaskItem, TaskList } from '@tiptap/extension-list'
import Mention from '@tiptap/extension-mention'
import { expect, onTestFinished, test } from 'vitest'
import { ySyncPlugin } from 'y-prosemirror'
import * as Y from 'yjs'
import { settled } from '../../prosemirror/test/tiptap/editors.ts'
import { kitWithTables, open, rangeOf } from '../../tiptap/test/editors.ts'
import { advance, type ImportState, yjsSource } from '../src/internal.ts'

const kit = kitWithTables.extend({
  addExtensions() {
    return [...(this.parent?.() ?? []), TaskList, TaskItem, Image, Mention]
  },
})

type Edit = (editor: Editor) => unknown
type Chain = ReturnType<Editor['chain']>

const at =
  (word: string, command: (chain: Chain) => Chain): Edit =>
  (editor) =>
    command(editor.chain().setTextSelection(rangeOf(editor, word))).run()
const type =
  (word: string, text = '!', offset = 0): Edit =>
  (editor) =>
    editor.view.dispatch(editor.state.tr.insertText(text, rangeOf(editor, word).to + offset))
const insert =
  (position: number, content: RichNode): Edit =>
  (editor) =>
    editor.commands.insertContentAt(position, content as never)
const remove = (word: string, node: string) => at(word, (chain) => chain.deleteNode(node))
const cut =
  (from: number, to = from + 1): Edit =>
  (editor) =>
    editor.commands.deleteRange({ from, to })
const swap: Edit = ({ view, state: { tr, doc } }) =>
  view.dispatch(tr.insert(12, doc.child(0)).delete(0, doc.child(0).nodeSize))

const tasks = '<ul data-type="taskList"><li data-type="taskItem">milk<li data-type="taskItem">eggs</ul>'
const table = '<table><tr><td>a1<td>b1<tr><td>a2<td>b2</table>'
const tea = { type: 'taskItem', content: [{ type: 'paragraph', content: [{ type: 'text', text: 'tea' }] }] }
const tick = at('milk', (chain) => chain.updateAttributes('taskItem', { checked: true }))
const addColumn = at('a1', (chain) => chain.addColumnBefore())
const addRow = [at('a2', (chain) => chain.addRowAfter()), type('b2', 'a3', 6)]
const mention = '<p>x <span data-type="mention" data-id="ann"></span> y</p>'

test.each<[name: string, html: string, late: Edit[], newer: Edit[]]>([
  ['a new task above an edited one', tasks, [insert(1, tea), type('milk')], [tick]],
  ['a deleted task above an edited one', tasks, [remove('milk', 'taskItem'), type('eggs')], [tick]],
  ['a new mention', mention, [insert(3, { type: 'mention', attrs: { id: 'bob' } })], [cut(3)]],
  ['a replaced image', '<p>x</p><img src="a">', [cut(3), insert(3, { type: 'image', attrs: { src: 'b' } })], [cut(3)]],
  ['equal paragraphs', '<p>todo<p>more<p>todo', [cut(0, 6), cut(0, 6)], [cut(0, 6)]],
  ['a deleted column', table, [at('a1', (chain) => chain.deleteColumn())], [type('a2')]],
  ['a deleted row', table, [at('a1', (chain) => chain.deleteRow())], [type('b1')]],
  ['a header row', table, [at('a1', (chain) => chain.toggleHeaderRow())], [type('b1')]],
  ['a new column', table, [addColumn], addRow],
  ['a new row', table, addRow, [addColumn]],
  [
    'a split',
    '<p>Sail now. Row back.',
    [at(' Row', (chain) => chain.setTextSelection(11).splitBlock())],
    [type('Row')],
  ],
  ['a join', '<p>sail<p>at noon', [cut(5, 7)], [type('at')]],
  ['a move', '<p>sail<p>noon', [swap], [type('sa')]],
  [
    'an edited list item',
    '<p>sail at noon',
    [at('at', (chain) => chain.toggleBulletList()), type('noon')],
    [type('at')],
  ],
])('%s', async (_, html, late, newer) => {
  const source = new Y.Doc()
  const old = new Editor({ extensions: [kit], editorProps: { handleScrollToSelection: () => true } })
  onTestFinished(() => old.destroy())
  old.registerPlugin(ySyncPlugin(source.getXmlFragment('body')))
  old.commands.setContent(`${html}<p>end</p>`)
  const run = (earlier?: ImportState) =>
    advance({
      open: yjsSource(Y),
      parts: [Y.encodeStateAsUpdate(source)],
      roots: new Map(),
      incarnation: 'test',
      earlier,
    })
  const first = run()
  const [live, native] = [open('live', {}, kit), open('native', {}, kit)]
  for (const { doc } of [live, native]) for (const change of first.changes) doc.apply(change)
  await settled()

  for (const edit of late) for (const editor of [old, native]) edit(editor)
  for (const edit of newer) edit(live)
  await settled()
  native.doc.apply(live.doc.snapshot())
  const { changes } = run(first)
  for (const change of changes) live.doc.apply(change)
  await settled()
  expect(changes).toHaveLength(2)
  expect(live.getHTML()).toBe(native.getHTML())
})
