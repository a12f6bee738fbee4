// Integration test: runs editors in jsdom.
// @vitest-environment jsdom
import type { RichNode } from '@joinery/core'
import { Extension, Mark, Node } from '@tiptap/core'
import { Image } from '@tiptap/extension-image'
import { TableKit } from '@tiptap/extension-table'
import { UniqueID } from '@tiptap/extension-unique-id'
import { CharacterCount } from '@tiptap/extensions'
import { Plugin } from 'prosemirror-state'
import { describe, expect, test } from 'vitest'
import { isRemoteTransaction } from '../../src/index.ts'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { makeDoc, setContent } from '../editor.ts'
import {
  type BoundEditor,
  behind,
  Callout,
  createEditor,
  exchange,
  Footnote,
  node,
  p,
  pair,
  settled,
  table,
  type,
  withTop,
} from './editors.ts'

const textOf = ({ shared }: BoundEditor): string => `${shared.root.body}`
const contentOf = ({ shared }: BoundEditor): readonly RichNode[] => shared.root.body.toJSON().content
const image = (src: string): RichNode => ({ type: 'image', attrs: { src } })

describe('plugins', () => {
  test('a trailing paragraph is stored once the user types in it', async () => {
    const [a, b] = await pair([node('heading', 'Title')])
    a.commands.setTextSelection(a.state.doc.content.size - 1)
    type(b, '!', 'Title')
    await exchange(a, b)
    expect(textOf(a)).toBe('Title!')
    type(a, 'hi')
    await exchange(a, b)
    expect(b.getHTML()).toBe('<h1>Title!</h1><p>hi</p>')
  })

  test('text in a trailing paragraph can be suggested', async () => {
    const [a, b] = await pair([node('heading', 'Title')])
    toggleSuggesting(a.state, a.view.dispatch)
    type(a, 'hi', a.state.doc.content.size - 1)
    await exchange(a, b)
    expect([textOf(b), b.getHTML()]).toEqual(['Title', '<h1>Title</h1><p>hi</p>'])
  })

  test('a character limit neither hides nor trims the text of others, and still binds the user', async () => {
    const [a, b] = await pair([p('too long')], { extensions: [CharacterCount.configure({ limit: 5 })] }, {})
    type(b, 'er', 'long')
    await exchange(a, b)
    type(a, '!', 'too')
    a.commands.deleteRange({ from: 1, to: 5 })
    expect([textOf(a), a.getText()]).toEqual(['longer', 'longer'])
  })

  test('ids that a plugin gives are stored, and are not an undo step', async () => {
    const [a, b] = await pair([p('one')], { extensions: [UniqueID.configure({ types: ['paragraph'] })] })
    const undo = b.shared.undoManager()
    a.shared.change(({ body }) => body.set({ content: [p('one'), p('two')] }))
    await exchange(a, b)
    expect(contentOf(a).map(({ attrs }) => typeof attrs?.id)).toEqual(['string', 'string'])
    expect(b.getJSON()).toEqual(a.getJSON())
    expect(undo.canUndo).toBe(false)
  })

  test.each([false, true])('ids of imported images are stored (inline: %s)', async (inline) => {
    const extensions = [Image.configure({ inline }), UniqueID.configure({ types: ['image'] })]
    const [a, b] = await pair([p('one')], { extensions })
    const image = (src: string): RichNode => ({ type: 'image', attrs: { src } })
    a.shared.change(({ body }) => body.set({ content: [p(image('1'), 'and', image('2')), p('one')] }))
    await exchange(a, b)
    expect(contentOf(a)[0]?.content?.map(({ attrs }) => typeof attrs?.id)).toEqual(['string', 'undefined', 'string'])
    expect(b.getJSON()).toEqual(a.getJSON())
  })

  test('without the right to write, neither ids nor typing are stored', async () => {
    const doc = Object.assign(makeDoc('a'), { access: { mayWrite: () => false } })
    setContent(doc, [p('one')])
    const editor = createEditor(doc, { extensions: [UniqueID.configure({ types: ['paragraph'] })] })
    await expect.poll(() => editor.getText() && editor.state.doc.child(0).attrs.id).toBeTruthy()
    expect(contentOf(editor)).toEqual([p('one')])
    type(editor, '!', 'one')
    expect(`${doc.root.body}`).toBe('one')
    editor.destroy()
  })

  test('what a plugin changes in reaction to others is not written with the next key', async () => {
    const plugin = new Plugin({
      appendTransaction: (_all, _old, { tr }) =>
        tr.doc.child(0).attrs.level === 3 ? tr.setNodeAttribute(0, 'level', 2) : null,
    })
    const heading = (text: string): RichNode => ({ ...node('heading', text), attrs: { level: 3 } })
    const [a] = await pair([heading('Title')], {
      extensions: [Extension.create({ addProseMirrorPlugins: () => [plugin] })],
    })
    type(a, '!?', 'Title')
    await settled()
    expect(contentOf(a)).toEqual([heading('Title!?')])
  })

  test('an editor that opens before the text arrives writes no id', async () => {
    const editor = createEditor(makeDoc('a'), { extensions: [UniqueID.configure({ types: ['paragraph'] })] })
    await expect.poll(() => editor.state.doc.child(0).attrs.id).toBeTypeOf('string')
    expect(editor.shared.version().size).toBe(0)
    type(editor, 'x', 1)
    expect(contentOf(editor)[0]?.attrs).toEqual({ id: editor.state.doc.child(0).attrs.id })
    editor.destroy()
  })

  test.each(['suggests', 'reads'])(
    'a plugin that maintains an attribute comes to rest while the user %s',
    async (mode) => {
      const [a, b] = await pair([node('heading', 'a'), p('end')])
      let rounds = 0
      const update = (): void => {
        const { attrs, content } = a.state.doc.child(0)
        if (attrs.level === content.size || rounds === 20) return
        rounds += 1
        a.view.dispatch(a.state.tr.setNodeAttribute(0, 'level', content.size).setMeta('addToHistory', false))
      }
      a.registerPlugin(new Plugin({ view: () => ({ update }) }))
      if (mode === 'suggests') toggleSuggesting(a.state, a.view.dispatch)
      else {
        a.shared.change = () => {
          throw Object.assign(new Error('read only'), { code: 'CLIENT_READ_ONLY' })
        }
      }
      type(mode === 'suggests' ? a : b, 'b', 'a')
      await exchange(a, b)
      expect([rounds, a.getHTML()]).toEqual([1, '<h2>ab</h2><p>end</p>'])
    },
  )

  test('an edit right after the editor is created is added to the stored text', async () => {
    const shared = makeDoc('a')
    setContent(shared, [p('one'), p('two')])
    const editor = createEditor(shared)
    editor.commands.insertContent('Hi ')
    await settled()
    expect([textOf(editor), editor.getHTML()]).toEqual(['Hi one\ntwo', '<p>Hi one</p><p>two</p>'])
    editor.destroy()
  })

  test('formatting right after a plugin was registered is stored', async () => {
    const [a] = await pair([p('one')])
    a.registerPlugin(new Plugin({}))
    a.chain().selectAll().setBold().run()
    expect(a.shared.root.body.blocks()[0]?.runs).toEqual([{ text: 'one', marks: { bold: true } }])
  })

  test('remote transactions can be recognised', async () => {
    const [a, b] = await pair([p('one')])
    const seen: boolean[] = []
    a.on('update', ({ transaction }) => seen.push(isRemoteTransaction(transaction)))
    for (const editor of [a, b]) type(editor, '!', 'one')
    await exchange(a, b)
    expect(seen).toEqual([false, true])
  })
})

describe('what the schema cannot show', () => {
  const link = { type: 'link', attrs: { href: '/a', preview: true } }
  const contents: Record<string, (word: string) => RichNode> = {
    'a table': (word) => table(['left', word]),
    'a list in a task': (word) => node('taskItem', p('task'), node('bulletList', node('listItem', p(word)))),
    'a type': (word) => node('caption', word),
    'an attribute of a block': (word) => ({ ...p(word), attrs: { textAlign: 'right' } }),
    'an attribute of a container': (word) => ({ ...node('blockquote', p(word)), attrs: { cite: 'x' } }),
    'an attribute of a mark': (word) => p({ type: 'text', text: word, marks: [link] }),
    'a mark': (word) => p({ type: 'text', text: word, marks: [{ type: 'highlight' }] }),
    'an embed': (word) => p({ type: 'mention', attrs: { id: 7 } }, word),
    'images within text': (word) => p('see', image('a'), image('b'), word),
    'a heading that begins an item': (word) => node('bulletList', node('listItem', node('heading', word))),
  }

  test.each(Object.entries(contents))('%s stays when the user types in it and behind it', async (_name, content) => {
    const [a] = await pair([content('wd'), p('next'), p('last')], { extensions: [Image] })
    type(a, 'or', 'w')
    type(a, '!', 'next')
    expect(contentOf(a)).toEqual([content('word'), p('next!'), p('last')])
  })

  test.each(Object.entries(contents))('%s stays when the application sets the content', async (_name, content) => {
    const [a] = await pair([content('word'), p('next')], { extensions: [Image] })
    a.commands.setContent(JSON.parse(JSON.stringify(a.getJSON()).replace('next', 'other')))
    expect(contentOf(a)).toEqual([content('word'), p('other')])
  })

  test('a split and a new list stay inside an unknown cell', async () => {
    const [a] = await pair([table(['onetwo', 'right']), p('end')])
    a.chain().setTextSelection(behind(a, 'one')).splitBlock().run()
    a.commands.toggleBulletList()
    const cell = node('tableCell', p('one'), node('bulletList', node('listItem', p('two'))))
    expect(contentOf(a)[0]).toEqual(node('table', node('tableRow', cell, node('tableCell', p('right')))))
  })

  test('blocks for which the top node has no room stay', async () => {
    const [a] = await pair([p('one'), p('two')], withTop({ content: 'paragraph' }))
    type(a, '!', 'one')
    await settled()
    expect([a.getText(), textOf(a)]).toEqual(['one!', 'one!\ntwo'])
  })

  test('text that is nested too deeply shows and can be edited', async () => {
    const nested = Array.from({ length: 1000 }).reduce<RichNode>((inner) => node('blockquote', inner), p('deep'))
    const [a] = await pair([nested])
    type(a, 'er', 'deep')
    expect([textOf(a), a.shared.root.body.blocks()[0]?.inside.length]).toEqual(['deeper', 1000])
  })
})

describe('any schema', () => {
  test('a pasted list whose start is not a number begins with 1', async () => {
    const [a, b] = await pair([p('end')])
    a.commands.insertContentAt(0, '<ol start="a"><li><p>one</p></li></ol>')
    await exchange(a, b)
    expect(contentOf(b)).toEqual([node('orderedList', node('listItem', p('one'))), p('end')])
    expect(a.getJSON()).toEqual(b.getJSON())
  })

  test.each([
    [
      [Number.NaN, undefined, 80],
      [null, null, 80],
    ],
    [{ width: Number.NaN, height: undefined }, { width: null }],
  ])('the value %j of a node, a mark and the document is stored as JSON', async (value, stored) => {
    const addAttributes = () => ({ value: { default: null } })
    const extensions = [
      Callout.extend({ addAttributes }),
      Mark.create({ name: 'note', addAttributes, renderHTML: () => ['i', 0] }),
    ]
    const [a, b] = await pair([p('end')], withTop({ addAttributes }, ...extensions))
    const text = a.schema.text('one', [a.schema.mark('note', { value })])
    const callout = a.schema.node('callout', { value }, a.schema.node('paragraph', null, text))
    a.view.dispatch(a.state.tr.insert(0, callout).setDocAttribute('value', value))
    await exchange(a, b)
    for (const { doc } of [a.state, b.state])
      expect([doc, doc.child(0), doc.nodeAt(2)?.marks[0]].map((each) => each?.attrs.value)).toEqual([
        stored,
        stored,
        stored,
      ])
  })

  const setup = withTop({ marks: 'link', addAttributes: () => ({ lang: { default: 'en' } }) }, Footnote, Callout, Image)
  const edits: Record<string, (editor: BoundEditor) => unknown> = {
    'an inline node with text': (a) => {
      a.commands.insertContentAt(2, { type: 'footnote', content: [{ type: 'text', text: 'page' }] })
      type(a, ' 12', 'page')
      type(a, '!', 'ne')
    },
    'an empty container': (a) => a.commands.insertContentAt(5, { type: 'callout' }),
    'a mark on a block': (a) => a.view.dispatch(a.state.tr.addNodeMark(0, a.schema.mark('link', { href: '/a' }))),
    'an attribute of the document': (a) => a.view.dispatch(a.state.tr.setDocAttribute('lang', 'de')),
  }

  test.each(Object.entries(edits))('%s reaches other editors, toJSON() and set()', async (_name, edit) => {
    const [a, b] = await pair([p('one'), p('two')], setup)
    edit(a)
    const expected = a.getJSON()
    await exchange(a, b)
    expect(b.getJSON()).toEqual(expected)
    const [copy] = await pair([], setup)
    copy.shared.change(({ body }) => body.set(b.shared.root.body.toJSON()))
    expect(copy.getJSON()).toEqual(expected)
  })

  test('a comment that a program has added can be removed, and the one that overlaps it stays', async () => {
    const Comment = Mark.create({
      name: 'comment',
      excludes: '',
      addAttributes: () => ({ id: {} }),
      renderHTML: () => ['q', 0],
    })
    const [a] = await pair([p('one')], { extensions: [Comment] })
    for (const id of [1, 2]) a.shared.change(({ body }) => body.mark(0, 3, 'comment', { id }))
    expect(a.getHTML()).toBe('<p><q><q>one</q></q></p>')
    a.view.dispatch(a.state.tr.removeMark(1, 4, a.schema.mark('comment', { id: 1 })))
    expect(contentOf(a)).toEqual([p({ type: 'text', text: 'one', marks: [{ type: 'comment', attrs: { id: 2 } }] })])
    a.shared.change(({ body }) => body.mark(0, 3, 'comment', null))
    expect(a.getHTML()).toBe('<p>one</p>')
  })

  test('a change with addToHistory: false is not undone', async () => {
    const [a] = await pair([image('blob:1'), p('one')], setup)
    const undo = a.shared.undoManager({ groupMs: 0 })
    type(a, '!', 'one')
    a.view.dispatch(a.state.tr.setNodeAttribute(0, 'src', 'a.png').setMeta('addToHistory', false))
    undo.undo()
    expect(contentOf(a)).toEqual([image('a.png'), p('one')])
  })

  test('set() keeps an inline node that is alone in its block, and takes attributes that are undefined', async () => {
    const [a] = await pair([], setup)
    a.commands.insertContentAt(1, { type: 'footnote' })
    const content = contentOf(a).map((block) => ({ ...block, attrs: { width: undefined as never } }))
    expect(a.shared.change(({ body }) => body.set({ content }))).toBeUndefined()
  })

  test('the caret is behind the text that undo restores', async () => {
    const [a] = await pair([p('one')])
    const undo = a.shared.undoManager()
    a.chain().setTextSelection(4).deleteRange({ from: 3, to: 4 }).run()
    undo.undo()
    type(a, '!')
    expect(textOf(a)).toBe('one!')
  })

  test('a required title is stored as one', async () => {
    const [a] = await pair([], withTop({ content: 'heading block*' }))
    type(a, 'Title', 1)
    expect(contentOf(a)).toEqual([node('heading', 'Title')])
  })

  test('a container with nothing but an image shows', async () => {
    const [a] = await pair([node('blockquote', image('a')), p('end')], setup)
    expect(a.getHTML()).toBe('<blockquote><img src="a"></blockquote><p>end</p>')
  })

  test('two people begin a document whose blocks are in one required container', async () => {
    const Group = Node.create({ name: 'group', content: 'block+', renderHTML: () => ['main', 0] })
    const editors = await pair([], {
      ...withTop({ content: 'group' }, Group),
      kit: { document: false, trailingNode: false },
    })
    for (const editor of editors) editor.chain().setTextSelection(2).splitBlock().insertContent('hi').run()
    await exchange(...editors)
    for (const editor of editors) expect(editor.getHTML()).toBe('<main><p></p><p>hi</p><p></p><p>hi</p></main>')
  })
})

describe('concurrent edits', () => {
  test('several ranges of one transaction stay several', async () => {
    const [a, b] = await pair([p('x one y two x three y')])
    a.view.dispatch(a.state.tr.insertText('A', 13, 14).insertText('A', 1, 2))
    b.view.dispatch(b.state.tr.insertText('B', 21, 22).insertText('B', 7, 8))
    await exchange(a, b)
    expect(textOf(a)).toBe('A one B two A three B')
  })

  test.each(['addColumnBefore', 'deleteColumn'] as const)('text stays in its empty cell beside %s', async (command) => {
    const [a, b] = await pair([p('top'), table(['', '', ''], ['', '', ''])], { extensions: [TableKit] })
    a.chain().setTextSelection(9)[command]().run()
    type(b, 'x', 13)
    await exchange(a, b)
    const cells = a.state.doc
      .child(1)
      .child(0)
      .children.map(({ textContent }) => textContent)
    expect(cells).toEqual(command === 'deleteColumn' ? ['x', ''] : ['', '', 'x', ''])
  })

  const others: Record<string, (editor: BoundEditor) => unknown> = {
    'types on both sides': (b) => ['so', 'words'].map((word) => type(b, '!', word)),
    'makes a list': (b) => b.chain().setTextSelection(behind(b, 'words')).toggleBulletList().run(),
    'splits the block': (b) => b.chain().setTextSelection(behind(b, 'so')).splitBlock().run(),
    'moves the block': (b) => b.view.dispatch(b.state.tr.delete(7, 19).insert(0, b.state.doc.child(1))),
  }

  test.each(Object.entries(others))('caret and stored marks stay while another person %s', async (_name, edit) => {
    const [a, b] = await pair([p('first'), p('some words'), p('last')])
    a.chain().setTextSelection(behind(a, 'some')).toggleBold().run()
    edit(b)
    await exchange(a, b)
    type(a, 'X')
    expect(a.getHTML()).toContain('me<strong>X</strong> words')
  })

  test.each(Object.entries(others))('a composition ends in its place while another person %s', async (_name, edit) => {
    const [a, b] = await pair([p('first'), p('some words'), p('last')])
    const compose = (text: string): void => {
      const { head } = a.state.selection
      a.view.dispatch(a.state.tr.insertText(text, head - 1, head))
    }
    Object.defineProperty(a.view, 'composing', { value: true, configurable: true })
    type(a, 'ㅎ', 'some')
    edit(b)
    const expected = textOf(b).replace('me', 'me한').replace('last', 'last?')
    await exchange(a, b)
    for (const text of ['하', '한']) compose(text)
    Reflect.deleteProperty(a.view, 'composing')
    type(a, '?', 'last')
    await exchange(a, b)
    expect([textOf(b), a.getHTML()]).toEqual([expected, b.getHTML()])
  })
})

test('an editor opens with the caret at the start, also if the text has an empty paragraph', async () => {
  const [editor] = await pair([node('heading', 'one'), p('two'), p(), p('three')])
  expect(editor.state.selection.head).toBe(1)
})

test('text typed inside a mark that another one excludes gets it, and text behind it does not', async () => {
  const marks = [{ type: 'code' }, { type: 'link', attrs: { href: '/l' } }]
  const [a] = await pair([p({ type: 'text', text: 'code', marks })])
  type(a, 'XY', 'co')
  type(a, '!', 'de')
  expect(contentOf(a)).toEqual([
    p({ type: 'text', text: 'coXYde', marks }, { type: 'text', text: '!', marks: [{ type: 'code' }] }),
  ])
})

test('marks that only the editor’s schema lets overlap are all stored', async () => {
  const note = Mark.create({
    name: 'note',
    excludes: '',
    addAttributes: () => ({ id: {} }),
    renderHTML: () => ['q', 0],
  })
  const [a, b] = await pair([p('abc')], { extensions: [note] })
  const ids = () => b.state.doc.firstChild?.children.map(({ marks }) => marks.map(({ attrs }) => attrs.id).join(''))
  for (const id of [1, 2]) a.view.dispatch(a.state.tr.addMark(id, id + 2, a.schema.mark('note', { id })))
  await exchange(a, b)
  expect(ids()).toEqual(['1', '12', '2'])
  a.view.dispatch(a.state.tr.removeMark(1, 4, a.schema.mark('note', { id: 1 })))
  await exchange(a, b)
  expect(ids()).toEqual(['', '2'])
})
