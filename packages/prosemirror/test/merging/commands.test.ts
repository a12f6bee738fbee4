// @vitest-environment jsdom
import type { ChainedCommands } from '@tiptap/core'
import { TaskItem, TaskList } from '@tiptap/extension-list'
import { TableKit } from '@tiptap/extension-table'
import { UniqueID } from '@tiptap/extension-unique-id'
import { expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { behind, exchange, node, p, pair, table, type } from '../tiptap/editors.ts'
import { outline } from './edits.ts'

const ITEMS = { bulletList: 'listItem', orderedList: 'listItem', taskList: 'taskItem' }
type Kind = keyof typeof ITEMS
const list = (kind: Kind, ...texts: string[]) => node(kind, ...texts.map((text) => node(ITEMS[kind], p(text))))

test.each<[Kind, Kind]>([
  ['bulletList', 'taskList'],
  ['taskList', 'orderedList'],
])('a %s that becomes a %s keeps a new item', async (from, to) => {
  const [a, b] = await pair([list(from, 'one', 'two'), p('end')], { extensions: [TaskList, TaskItem] })
  a.chain()
    .setTextSelection({ from: 3, to: behind(a, 'two') })
    .toggleList(to, ITEMS[to])
    .run()
  b.chain().setTextSelection(behind(b, 'one')).splitListItem(ITEMS[from]).insertContent('new').run()
  await exchange(a, b)
  for (const json of [a.getJSON(), b.getJSON(), a.shared.root.body.toJSON()])
    expect(json.content).toMatchObject([list(to, 'one', 'new', 'two'), p('end')])
})

test('a list that is replaced by a quoted copy keeps a new item', async () => {
  const [a, b] = await pair([list('bulletList', 'one', 'two'), p('end')])
  const old = a.state.doc.child(0)
  a.view.dispatch(a.state.tr.replaceWith(0, old.nodeSize, a.schema.node('blockquote', null, old)))
  b.chain().setTextSelection(behind(b, 'one')).splitListItem('listItem').insertContent('new').run()
  await exchange(a, b)
  expect(a.getJSON().content[0]).toMatchObject(node('blockquote', list('bulletList', 'one', 'new', 'two')))
})

test('the cell where a new row and column meet gets one id, and carets stay', async () => {
  const [a, b] = await pair([table(['a', 'b'], ['c', 'd']), p('end')], {
    extensions: [TableKit, UniqueID.configure({ types: ['paragraph'] })],
  })
  a.chain().setTextSelection(behind(a, 'c')).addColumnAfter().run()
  b.chain().setTextSelection(behind(b, 'd')).addRowBefore().run()
  await exchange(a, b)
  for (const editor of [a, b]) type(editor, '!')
  await exchange(a, b)
  expect([outline(a.state.doc), a.getJSON()]).toEqual(['a||b / || / c!||d!,end', b.getJSON()])
})

test('the cells of a suggested column are marked', async () => {
  const [a, b] = await pair([table(['a', 'b'], ['c', 'd']), p('end')], { extensions: [TableKit] })
  toggleSuggesting(a.state, a.view.dispatch)
  a.chain().setTextSelection(behind(a, 'c')).addColumnAfter().run()
  await exchange(a, b)
  expect(b.view.dom.querySelectorAll('td:nth-child(2).suggested-insertion')).toHaveLength(2)
})

type Format = (chain: ChainedCommands) => ChainedCommands

/** The first editor is behind the text when it formats, because of a composition. */
async function formatWhileBehind(format: Format, other: Format) {
  const [a, b] = await pair([p('one two'), p('end')])
  Object.defineProperty(a.view, 'composing', { value: true, configurable: true })
  type(a, 'x', 'two')
  other(b.chain().setTextSelection(behind(b, 'one'))).run()
  await exchange(a, b)
  Reflect.deleteProperty(a.view, 'composing')
  format(a.chain()).run()
  await exchange(a, b)
  return { html: b.getHTML(), errors: a.errors.splice(0) }
}

test('a heading applies to both halves of a paragraph that was split meanwhile', async () => {
  const result = await formatWhileBehind(
    (chain) => chain.setHeading({ level: 1 }),
    (chain) => chain.splitBlock(),
  )
  expect(result).toEqual({ html: '<h1>one</h1><h1> twox</h1><p>end</p>', errors: [] })
})

test('formatting that has become impossible is reported', async () => {
  const { errors } = await formatWhileBehind(
    (chain) => chain.toggleBulletList(),
    (chain) => chain.setHeading({ level: 1 }),
  )
  expect(`${errors}`).toContain('formatting was not applied')
})
