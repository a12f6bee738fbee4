/**
 * Edits of an editor as suggestions. Insertions show as `+text+`, deletions as `-text-`, formatting as `*text*`; `|` is
 * the caret.
 */
import type { RichText } from '@joinery/core'
import { type SuggestedPart, suggest, suggestions } from '@joinery/core/suggestions'
import { joinBackward, liftEmptyBlock, splitBlock, toggleMark, wrapIn } from 'prosemirror-commands'
import type { NodeType } from 'prosemirror-model'
import { liftListItem, splitListItem, wrapInList } from 'prosemirror-schema-list'
import { TextSelection } from 'prosemirror-state'
import type { DecorationSet } from 'prosemirror-view'
import { expect, test } from 'vitest'
import { refusedSuggestion, suggestionsPlugin, toggleSuggesting } from '../src/suggestions.ts'
import { Editor, makeDoc, meet, nodes, setContent } from './editor.ts'

async function open(...lines: readonly string[]): Promise<Editor> {
  const doc = makeDoc('ann')
  const content = lines.map((text) => ({ type: 'paragraph', ...(text && { content: [{ type: 'text', text }] }) }))
  setContent(doc, content)
  return new Editor(doc, nodes, [suggestionsPlugin(doc, { by: 'Ann', isOn: true })]).ready()
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

const SIGNS: Readonly<Record<SuggestedPart['kind'], string>> = { insertion: '+', deletion: '-', formatting: '*' }

/** The text of the document with its suggestions. */
function stored(body: RichText): string {
  const signs = new Map<number, string>()
  for (const { parts } of suggestions(body).all) {
    for (const { kind, from, to } of parts) {
      signs.set(from, (signs.get(from) ?? '') + SIGNS[kind])
      signs.set(to, SIGNS[kind] + (signs.get(to) ?? ''))
    }
  }
  const text = body
    .blocks()
    .map(({ runs }) => runs.map((run) => run.text).join(''))
    .join('/')
  return [...text, ''].map((unit, i) => (signs.get(i) ?? '') + unit).join('')
}

/** The text of the editor with the caret. */
function shown({ state }: Editor): string {
  const { doc, selection } = state
  const [before, behind] = [
    doc.textBetween(0, selection.head, '/'),
    doc.textBetween(selection.head, doc.content.size, '/'),
  ]
  return `${before}|${behind}`
}

/** What the key does in a paragraph, with a character on that side. */
const backspace = (editor: Editor): void => {
  const { head, anchor, empty } = editor.state.selection
  const [from, to] = empty ? [head - 1, head] : [Math.min(anchor, head), Math.max(anchor, head)]
  editor.run(({ tr }, dispatch) => {
    dispatch(tr.delete(from, to))
    return true
  })
}
const remove = (editor: Editor): void => {
  const { head } = editor.state.selection
  editor.run(({ tr }, dispatch) => {
    dispatch(tr.delete(head, head + 1))
    return true
  })
}

test('typing inserts, and backspace strikes out, one character after the other', async () => {
  const editor = await open('one two')
  editor.select(8)
  for (const _ of 'two') {
    backspace(editor)
    await settled()
  }
  expect(stored(editor.doc.root.body)).toBe('one -two-')
  expect(shown(editor)).toBe('one |two')
  for (const letter of 'six') {
    editor.type(letter)
    await settled()
  }
  expect(shown(editor)).toBe('one six|two')
  expect(stored(editor.doc.root.body)).toBe('one +six+-two-')
  backspace(editor)
  await settled()
  expect(stored(editor.doc.root.body)).toBe('one +si+-two-')
  expect(`${editor.doc.root.body}`).toBe('one two')
  expect(suggestions(editor.doc.root.body).all).toHaveLength(1)
})

test.each([
  ['while suggesting', true, 'at n-oon-'],
  ['in a direct edit', false, 'at n-on-'],
])('backspace takes the letter before the caret if the editor reports its twin, %s', async (_, isOn, wanted) => {
  const editor = await open('at noon')
  backspace(editor.select(6, 8))
  await settled()
  if (!isOn) editor.run(toggleSuggesting)
  const { tr } = editor.select(6).state
  editor.view.dispatch(tr.delete(6, 7).setSelection(TextSelection.create(tr.doc, 5)))
  await settled()
  expect(stored(editor.doc.root.body)).toBe(wanted)
  expect(editor.state.selection.head).toBe(5)
})

test('the key Delete goes on behind what it strikes out', async () => {
  const editor = await open('one two')
  editor.select(1)
  for (const _ of 'one') {
    remove(editor)
    await settled()
  }
  expect(shown(editor)).toBe('one| two')
  expect(stored(editor.doc.root.body)).toBe('-one- two')
})

test('text over a selection is a replacement', async () => {
  const editor = await open('one two three')
  editor.select(5, 8)
  editor.type('2')
  await settled()
  expect(stored(editor.doc.root.body)).toBe('one -two-+2+ three')
  expect(shown(editor)).toBe('one two2| three')
  editor.doc.change(({ body }) => suggestions(body).accept())
  await settled()
  expect(editor.state.doc.textContent).toBe('one 2 three')
})

test('paragraphs are split and joined as suggestions', async () => {
  const editor = await open('one two', 'three')
  editor.select(4)
  editor.run(splitBlock)
  await settled()
  expect(stored(editor.doc.root.body)).toBe('one+/+ two/three')
  expect(`${editor.doc.root.body}`).toBe('one two\nthree')
  editor.select(12)
  expect(editor.run(joinBackward)).toBe(true)
  await settled()
  expect(stored(editor.doc.root.body)).toBe('one+/+ two-/-three')
  expect(editor.state.doc.childCount).toBe(3)
  editor.doc.change(({ body }) => suggestions(body).accept())
  await settled()
  expect(editor.state.doc.children.map((child) => child.textContent)).toEqual(['one', ' twothree'])
})

test('formatting is a suggestion, and the editor shows the text as it is', async () => {
  const editor = await open('one two')
  editor.select(1, 4)
  editor.run(toggleMark(nodes.marks.strong as NonNullable<typeof nodes.marks.strong>))
  await settled()
  expect(stored(editor.doc.root.body)).toBe('*one* two')
  expect(editor.state.doc.rangeHasMark(1, 4, nodes.marks.strong as NonNullable<typeof nodes.marks.strong>)).toBe(false)
  editor.doc.change(({ body }) => suggestions(body).accept())
  await settled()
  expect(editor.state.doc.rangeHasMark(1, 4, nodes.marks.strong as NonNullable<typeof nodes.marks.strong>)).toBe(true)
})

const list = (...items: readonly string[]) =>
  `bullet_list(${items.map((item) => `list_item(paragraph("${item}"))`).join(', ')})`
const nodesIn = (editor: Editor) => editor.state.doc.children.map(String)

test.each([
  ['wrapped in a list', wrapInList(nodes.nodes.bullet_list as NodeType), list('one', 'two')],
  ['quoted', wrapIn(nodes.nodes.blockquote as NodeType), 'blockquote(paragraph("one"), paragraph("two"))'],
])('paragraphs are %s as one suggestion', async (_, command, accepted) => {
  const editor = await open('one', 'two', 'three')
  editor.select(1, 8)
  expect(editor.run(command)).toBe(true)
  await settled()
  const before = ['paragraph("one")', 'paragraph("two")', 'paragraph("three")']
  expect(nodesIn(editor)).toEqual(before)
  expect(refusedSuggestion(editor.state)).toBeUndefined()
  const { from, to } = editor.state.selection
  expect([from, to]).toEqual([1, 8])
  expect(suggestions(editor.doc.root.body).all).toHaveLength(1)
  editor.doc.change(({ body }) => suggestions(body).reject())
  await settled()
  expect(nodesIn(editor)).toEqual(before)
  editor.run(command)
  await settled()
  editor.doc.change(({ body }) => suggestions(body).accept())
  await settled()
  expect(nodesIn(editor)).toEqual([accepted, 'paragraph("three")'])
})

test('an item is taken out of a list as a suggestion', async () => {
  const item = nodes.nodes.list_item as NodeType
  const editor = await open('one', 'two', 'three')
  editor.doc.change(({ body }) => {
    body.wrap(0, body.length, { type: 'bullet_list' })
    for (const word of ['one', 'two', 'three']) {
      const at = `${body}`.indexOf(word)
      body.wrap(at, at, { type: 'list_item' })
    }
  })
  await settled()
  expect(nodesIn(editor)).toEqual([list('one', 'two', 'three')])
  editor.select(11)
  expect(editor.run(liftListItem(item))).toBe(true)
  await settled()
  expect(nodesIn(editor)).toEqual([list('one', 'two', 'three')])
  editor.doc.change(({ body }) => suggestions(body).accept())
  await settled()
  expect(nodesIn(editor)).toEqual([list('one'), 'paragraph("two")', list('three')])
})

test('in a list, a new item is a suggestion', async () => {
  const editor = await open('one')
  editor.doc.change(({ body }) => body.wrap(0, 0, { type: 'bullet_list' }, { type: 'list_item' }))
  await settled()
  editor.select(6)
  expect(editor.run(splitListItem(nodes.nodes.list_item as NodeType))).toBe(true)
  await settled()
  editor.type('two')
  await settled()
  expect(nodesIn(editor)).toEqual([list('one', 'two')])
  expect(`${editor.doc.root.body}`).toBe('one')
  // An empty item ends the list.
  expect(editor.run(splitListItem(nodes.nodes.list_item as NodeType))).toBe(true)
  await settled()
  expect(editor.run(liftEmptyBlock)).toBe(true)
  await settled()
  expect(nodesIn(editor)).toEqual([list('one', 'two'), 'paragraph'])
  expect(`${editor.doc.root.body}`).toBe('one')
  editor.doc.change(({ body }) => suggestions(body).accept())
  expect(editor.doc.root.body.toJSON().content).toMatchObject([
    { content: [{}, { type: 'list_item' }] },
    { type: 'paragraph' },
  ])
})

test('who suggests sees what others write meanwhile', async () => {
  const editor = await open('one two')
  const other = makeDoc('ben')
  meet(other, editor.doc)
  other.change(({ body }) => body.insert(3, '!'))
  editor.select(8)
  editor.type('?')
  await settled()
  meet(other, editor.doc)
  await settled()
  expect(stored(other.root.body)).toBe('one! two+?+')
  expect(shown(editor)).toBe('one! two?|')
})

test.each([
  ['accepted', 'two'],
  ['rejected', 'six'],
] as const)('a reader can be shown the text as if all was %s', async (show, hidden) => {
  const writer = await open('one two')
  writer.doc.change(({ body }) => {
    const by = suggest(body, { by: 'Ann', atMs: 1 })
    by.delete(4, 3)
    by.insert(7, 'six')
  })
  const plugin = suggestionsPlugin(writer.doc, { by: 'Ben', show })
  const { state } = await new Editor(writer.doc, nodes, [plugin]).ready()
  const decorations = plugin.props.decorations?.call(plugin, state) as DecorationSet
  expect(decorations.find().map(({ from, to }) => state.doc.textBetween(from, to))).toEqual([hidden])
})

test('what a paragraph shall be shows beside it', async () => {
  const doc = makeDoc('ann')
  setContent(
    doc,
    ['one', 'two', 'three'].map((text) => ({ type: 'paragraph', content: [{ type: 'text', text }] })),
  )
  doc.change(({ body }) => {
    const by = suggest(body, { by: 'Ann', atMs: 1 })
    by.setBlocks(4, 4, { type: 'heading', attrs: { level: 2 } })
    by.wrap(8, 8, { type: 'bullet_list' }, { type: 'list_item' })
  })
  const plugin = suggestionsPlugin(doc, { by: 'Ben' })
  const { state } = await new Editor(doc, nodes, [plugin]).ready()
  const decorations = plugin.props.decorations?.call(plugin, state) as DecorationSet
  const shown = decorations.find().map((each) => {
    const { attrs } = (each as unknown as { readonly type: { readonly attrs: Record<string, string> } }).type
    return [state.doc.textBetween(each.from, each.to), attrs['data-type'], attrs.title]
  })
  expect(shown).toEqual([
    ['two', 'heading 2', 'Ann suggests: heading 2'],
    ['three', 'bullet list', 'Ann suggests: bullet list'],
  ])
})
