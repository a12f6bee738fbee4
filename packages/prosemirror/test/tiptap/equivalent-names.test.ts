// @vitest-environment jsdom
/** An editor shows and edits content that is stored under the names of another editor. */
import type { RichNode } from '@joinery/core'
import { Mark } from '@tiptap/core'
import { expect, test } from 'vitest'
import { toEditorDocument } from '../../src/index.ts'
import { fromMarkdown, toMarkdown } from '../../src/markdown.ts'
import { shownSuggestions, toggleSuggesting } from '../../src/suggestions.ts'
import { makeDoc, nodes, setContent } from '../editor.ts'
import { type BoundEditor, behind, createEditor, exchange, p, pair, settled, type } from './editors.ts'

const MARKDOWN = '3. Open the **login** *page*\n4. Submit\\\nit\n\n```js\nError\n```\n\n---\n\n- End'
const written = (names: 'basic' | 'tiptap' | 'milkdown' = 'basic'): RichNode[] => [
  ...fromMarkdown(MARKDOWN, { names }).content,
]
const stored = ({ shared }: BoundEditor): string => JSON.stringify(shared.root.body)
const select = (editor: BoundEditor, word: string) =>
  editor.chain().setTextSelection({ from: behind(editor, word) - word.length, to: behind(editor, word) })

test.each(['basic', 'milkdown'] as const)('TipTap shows the names of %s, and writes nothing', async (names) => {
  const [native] = await pair(written('tiptap'))
  const doc = makeDoc('c')
  setContent(doc, written(names))
  const before = doc.snapshot()
  const editor = createEditor(doc)
  await settled()
  expect(editor.getHTML()).toBe(native.getHTML())
  expect(doc.snapshot()).toEqual(before)
  editor.destroy()
})

test('the basic schema shows the names of TipTap', () => {
  const shown = toEditorDocument({ content: written('tiptap') }, nodes)
  expect(shown.toJSON()).toEqual(nodes.nodeFromJSON({ type: 'doc', content: written() }).toJSON())
})

test('typing keeps the stored names', async () => {
  const [ann, ben] = await pair(written())
  const before = stored(ann)
  type(ann, 'X', 'log')
  type(ann, 'Y', 'Err')
  type(ann, 'Z', 'logXin')
  await exchange(ann, ben)
  expect(stored(ben)).toBe(before.replace('login', 'logXinZ').replace('Error', 'ErrYor'))
  expect(ben.getHTML()).toBe(ann.getHTML())
})

test.each([[['strong']], [['strong', 'bold']]])('removing bold removes %j', async (marks) => {
  const [ann, ben] = await pair([p({ type: 'text', text: 'login', marks: marks.map((type) => ({ type })) })])
  select(ann, 'log').unsetBold().run()
  await exchange(ann, ben)
  expect(ben.getHTML()).toBe('<p>log<strong>in</strong></p>')
  expect(ben.shared.root.body.toJSON().content[0]?.content?.[0]).toEqual({ type: 'text', text: 'log' })
})

test('removing bold can be suggested', async () => {
  const [ann] = await pair(written())
  toggleSuggesting(ann.state, ann.view.dispatch)
  select(ann, 'login').unsetBold().run()
  await settled()
  expect(shownSuggestions(ann.state)).toHaveLength(1)
  expect(ann.getHTML()).toContain('<strong>login</strong>')
})

test('attributes are changed and removed under their stored names', async () => {
  const [ann, ben] = await pair(written())
  const before = stored(ann)
  select(ann, 'Error').updateAttributes('codeBlock', { language: 'ts' }).run()
  select(ann, 'Open').updateAttributes('orderedList', { start: 1 }).run()
  await exchange(ann, ben)
  expect(stored(ben)).toBe(before.replace('"js"', '"ts"').replace('"attrs":{"order":3},', ''))
})

test.each<[string, (editor: BoundEditor) => boolean]>([
  [
    'splitting an item',
    (editor) => editor.chain().setTextSelection(behind(editor, 'Open')).splitListItem('listItem').run(),
  ],
  ['indenting an item', (editor) => select(editor, 'Submit').sinkListItem('listItem').run()],
  ['lifting an item', (editor) => select(editor, 'Open').liftListItem('listItem').run()],
  ['changing the kind of list', (editor) => select(editor, 'Open').toggleBulletList().run()],
  ['turning code into a paragraph', (editor) => select(editor, 'Error').setParagraph().run()],
  ['replacing bold by code', (editor) => select(editor, 'login').setCode().run()],
])('%s has the same result as with the names of TipTap', async (_, edit) => {
  const [[ann, ben], [native, other]] = [await pair(written()), await pair(written('tiptap'))]
  expect([edit(ann), edit(native)]).toEqual([true, true])
  await exchange(ann, ben)
  await exchange(native, other)
  expect([ann.getHTML(), ben.getHTML()]).toEqual([native.getHTML(), other.getHTML()])
  expect(toMarkdown(ben.shared.root.body.toJSON())).toBe(toMarkdown(other.shared.root.body.toJSON()))
})

test('a schema that has both names keeps them apart', async () => {
  const Strong = Mark.create({ name: 'strong', renderHTML: () => ['u', 0] })
  const [ann] = await pair([p({ type: 'text', text: 'a', marks: [{ type: 'strong' }] })], { extensions: [Strong] })
  expect(ann.getHTML()).toBe('<p><u>a</u></p>')
})
