// Integration test: runs editors in jsdom.
// @vitest-environment jsdom
/** Two users write in an empty text concurrently. */
import { typedIn } from '@joinery/core'
import { describe, expect, test } from 'vitest'
import { type BoundEditor, behind, exchange, pair, settled, type, withTop } from './editors.ts'

const setup = { kit: { trailingNode: false } } as const

const beginnings = {
  'one line': (editor, name) => type(editor, `${name}1`),
  'two lines': (editor, name) => {
    type(editor, `${name}1`)
    editor.commands.splitBlock()
    type(editor, `${name}2`)
  },
  'an empty line': (editor, name) => {
    editor.commands.splitBlock()
    type(editor, `${name}2`)
  },
  'a line that becomes a heading': (editor, name) => {
    type(editor, `${name}1`)
    editor.commands.setHeading({ level: 1 })
  },
  'a list': (editor, name) => {
    editor.commands.toggleBulletList()
    type(editor, `${name}1`)
    editor.commands.splitListItem('listItem')
    type(editor, `${name}2`)
  },
  'a pasted quote': (editor, name) => editor.commands.insertContent(`<blockquote><p>${name}1</p></blockquote>`),
} satisfies Record<string, (editor: BoundEditor, name: string) => void>

const blocksOf = ({ state }: BoundEditor): string[] => state.doc.children.map(String)

describe.each(Object.entries(beginnings))('beside %s', (_, beginFirst) => {
  test.each(Object.entries(beginnings))('%s stays as it was written', async (_, beginSecond) => {
    const editors = await pair([], setup)
    beginFirst(editors[0], 'a')
    beginSecond(editors[1], 'b')
    await settled()
    const written = editors.flatMap(blocksOf)
    await exchange(...editors)
    expect(editors.map(blocksOf)).toEqual([written, written])
  })
})

test('the hidden first block has no position, and undo leaves an empty text', async () => {
  const [editor] = await pair([], setup)
  const { body } = editor.shared.root
  const undo = editor.shared.undoManager({ groupMs: 0 })
  type(editor, 'a')
  editor.shared.change(() => body.insert(0, '>'), { undo: false })
  expect([`${body}`, body.length, blocksOf(editor)]).toEqual(['>a', 2, ['paragraph(">a")']])
  editor.shared.change(() => body.delete(0, 1), { undo: false })
  undo.undo()
  expect([`${body}`, blocksOf(editor)]).toEqual(['', ['paragraph']])
  undo.redo()
  expect(blocksOf(editor)).toEqual(['paragraph("a")'])
})

test.each<[string, (editor: BoundEditor) => unknown, string]>([
  ['heading', ({ commands }) => commands.setHeading({ level: 1 }), 'heading("!")'],
  ['list', ({ commands }) => commands.toggleBulletList(), 'bulletList(listItem(paragraph("!")))'],
])('undo of the first word keeps the %s that another user has made of its block', async (_, format, expected) => {
  const [a, b] = await pair([], setup)
  const undo = a.shared.undoManager()
  type(a, 'early')
  await exchange(a, b)
  type(b, '!', 'early')
  format(b)
  await exchange(a, b)
  undo.undo()
  await exchange(a, b)
  expect([a, b].map(blocksOf)).toEqual([[expected], [expected]])
})

test.each([
  ['<ul><li>one</li><li>two</li></ul>', 'bulletList(listItem(paragraph("!")), listItem(paragraph("two")))'],
  ['<h1>one</h1><p>two</p>', 'heading("!"),paragraph("two")'],
])('text that arrives in the deleted top block of %s keeps its form', async (html, expected) => {
  const [a, b] = await pair([], setup)
  a.commands.setContent(html)
  await exchange(a, b)
  const $top = a.state.doc.resolve(behind(a, 'one'))
  const depth = Math.max(1, $top.depth - 1)
  a.view.dispatch(a.state.tr.delete($top.before(depth), $top.after(depth)))
  type(b, '!', 'o')
  await exchange(a, b)
  expect([a, b].map((editor) => `${blocksOf(editor)}`)).toEqual([expected, expected])
})

test.each([
  ['in an editor of one paragraph', { ...withTop({ content: 'paragraph' }) }],
  ['in an editor without blocks', { ...withTop({ content: 'text*' }) }],
])('both users share the first line %s', async (_, shared) => {
  const [a, b] = await pair([], { ...shared, kit: { ...('kit' in shared && shared.kit), trailingNode: false } })
  type(a, 'a')
  type(b, 'b')
  await exchange(a, b)
  expect([`${a.shared.root.body.parts.text}`, b.getText()]).toEqual(['ab', 'ab'])
})

test('the first word of an empty text is one undo step', async () => {
  const [editor] = await pair([], setup)
  const undo = editor.shared.undoManager({ groupMs: Number.POSITIVE_INFINITY, manner: () => typedIn })
  type(editor, 'hello')
  undo.undo()
  await settled()
  expect(editor.getHTML()).toBe('<p></p>')
})
