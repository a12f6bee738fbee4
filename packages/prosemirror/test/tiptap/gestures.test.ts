// Release test: loads jsdom and TipTap.
// @vitest-environment jsdom
/** Others edit while the user is in the middle of a composition or a drag. */
import type { Editor } from '@tiptap/core'
import { TableKit } from '@tiptap/extension-table'
import { NodeSelection } from 'prosemirror-state'
import { expect, test } from 'vitest'
import { cursorsPlugin } from '../../src/index.ts'
import { outline } from '../merging/edits.ts'
import { behind, exchange, node, p, pair, table, type } from './editors.ts'

const grid = [p('<'), table(['a', 'b'], ['c', 'here']), p('>')]
const deleteParagraph = ({ commands }: Editor) => commands.deleteNode('paragraph')

test.each<[string, typeof grid, (editor: Editor) => unknown, string]>([
  ['paragraph', [p('<'), p('here too'), p('>')], deleteParagraph, '<,日本,>'],
  ['first paragraph', [p('here'), p('>')], deleteParagraph, '日本,>'],
  ['last paragraph', [p('<'), p('here')], deleteParagraph, '<,日本'],
  ['paragraph behind a rule', [p('<'), node('horizontalRule'), p('here'), p('>')], deleteParagraph, '<,,日本,>'],
  ['column', grid, ({ commands }) => commands.deleteColumn(), '<,a| / c|日本,>'],
  ['row', grid, ({ commands }) => commands.deleteRow(), '<,a|b / |日本,>'],
  ['table', grid, ({ commands }) => commands.deleteTable(), '<,日本,>'],
])('a composed word stays in its deleted %s', async (_, content, remove, expected) => {
  const [ada, ben] = await pair(content, { extensions: [TableKit] })
  Object.defineProperty(ada.view, 'composing', { value: true, configurable: true })
  type(ada, 'に', 'here')
  await exchange(ada, ben)
  ben.commands.setTextSelection(behind(ben, 'here'))
  remove(ben)
  await exchange(ada, ben)
  type(ada, 'ほ')
  Reflect.deleteProperty(ada.view, 'composing')
  ada.view.dispatch(ada.state.tr.insertText('日本', behind(ada, 'here'), behind(ada, 'ほ')))
  await exchange(ada, ben)
  expect([ada, ben].map(({ state }) => outline(state.doc))).toEqual([expected, expected])
})

test('a caret behind the end of a composition that waits to be stored is drawn later', async () => {
  const [ada, ben] = await pair([p('one')])
  const others = new Map()
  let notify = (): void => {}
  const subscribe = (listener: () => void) => {
    notify = listener
    return () => {}
  }
  ada.registerPlugin(cursorsPlugin({ others, subscribe, set: () => {} }, { name: 'Ada', color: 'red' }))
  Object.defineProperty(ada.view, 'composing', { value: true, configurable: true })
  type(ada, 'nihao', 'one')
  await exchange(ada, ben)
  type(ben, '!', 'nihao')
  await exchange(ada, ben)
  const cursor = ben.shared.root.body.cursorAt('onenihao!'.length, 'former')
  others.set('ben', { state: { name: 'Ben', anchor: cursor, head: cursor } })
  ada.view.dispatch(ada.state.tr.insertText('你好', behind(ada, 'one'), behind(ada, 'nihao')))
  notify()
  Reflect.deleteProperty(ada.view, 'composing')
  type(ada, '?', 'one')
  await exchange(ada, ben)
  expect(ada.view.dom.textContent).toBe('one?你好!Ben')
})

function dragSelection({ view }: Editor) {
  return { slice: view.serializeForClipboard(view.state.selection.content()).slice }
}

test.each<[string, (editor: Editor) => ReturnType<typeof dragSelection>]>([
  [
    'text',
    (editor) => {
      editor.commands.setTextSelection({ from: 2, to: behind(editor, 'two') })
      return dragSelection(editor)
    },
  ],
  [
    'a selected node',
    (editor) => {
      editor.commands.setNodeSelection(0)
      return dragSelection(editor)
    },
  ],
  [
    'a node beside the selection',
    (editor) => {
      editor.commands.setTextSelection({ from: behind(editor, 'en') - 2, to: behind(editor, 'en') })
      const dragged = NodeSelection.create(editor.state.doc, 0)
      return { slice: dragged.content(), node: dragged }
    },
  ],
])('dragging %s takes along what others type in it', async (_, begin) => {
  const [ada, ben] = await pair([node('blockquote', p('one two')), p('end')])
  ada.view.dragging = { ...begin(ada), move: true }
  for (const letter of 'YX') {
    type(ben, letter, 'one')
    await exchange(ada, ben)
  }
  ada.view.posAtCoords = () => ({ pos: behind(ada, 'end'), inside: -1 })
  ada.view.dom.dispatchEvent(Object.assign(new Event('drop'), { dataTransfer: { getData: () => '' } }))
  await exchange(ada, ben)
  expect(ben.state.doc.textContent).toBe('endoneXY two')
})
