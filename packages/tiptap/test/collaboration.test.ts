// Integration test: loads jsdom and TipTap.
// @vitest-environment jsdom
import { type Editor, getSchema } from '@tiptap/core'
import StarterKit from '@tiptap/starter-kit'
import { describe, expect, test } from 'vitest'
import { settled, type } from '../../prosemirror/test/tiptap/editors.ts'
import { Collaboration, isRemoteTransaction, isSuggesting, shownComments, shownSuggestions } from '../src/index.ts'
import { kitWithTables, open, openDocument, pair, rangeOf } from './editors.ts'

const comment = (editor: Editor, word: string, text: string) =>
  editor.chain().setTextSelection(rangeOf(editor, word)).addComment(text).run()
const highlighted = ({ view }: Editor) =>
  [...view.dom.querySelectorAll('[data-comment]')].map((each) => each.textContent)
const press =
  (key: string, shiftKey = false) =>
  ({ view }: Editor) =>
    view.dom.dispatchEvent(
      new KeyboardEvent('keydown', { key, shiftKey, ctrlKey: true, keyCode: key.toUpperCase().charCodeAt(0) }),
    )
const input =
  (inputType: string) =>
  ({ view }: Editor) =>
    view.dom.dispatchEvent(new InputEvent('beforeinput', { inputType }))

describe.each([
  ['with', StarterKit],
  ['without', StarterKit.configure({ undoRedo: false })],
])('%s the UndoRedo of StarterKit', (_, kit) => {
  test.each([
    [
      'commands',
      (editor: Editor) => editor.commands.undo(),
      (editor: Editor) => editor.chain().selectAll().redo().run(),
    ],
    ['Ctrl+Z and Ctrl+Y', press('z'), press('y')],
    ['Ctrl+Z and Ctrl+Shift+Z', press('z'), press('Z', true)],
    ['the menus of the browser', input('historyUndo'), input('historyRedo')],
  ])('%s use the undo of the field', async (_, undo, redo) => {
    const { ada, ben, sync } = await pair(kit)
    expect(ada.can().undo()).toBe(false)
    type(ada, ' today', 'noon')
    type(ben, ' home', 'Sail')
    await sync()
    expect([ada.can().undo(), ada.can().redo()]).toEqual([true, false])
    undo(ada)
    await sync()
    expect(ben.getText()).toBe('Sail home at noon')
    expect(ada.document.undo).toMatchObject({ canUndo: false, canRedo: true })
    Object.assign(ada.document, { access: { mayWrite: () => false } })
    redo(ada)
    expect(ada.document.undo).toMatchObject({ canRedo: true })
    Reflect.deleteProperty(ada.document, 'access')
    ada.view.updateState(ada.state)
    redo(ada)
    await sync()
    expect(ben.getText()).toBe('Sail home at noon today')
  })
})

test('updates say whether they are remote', async () => {
  const { ada, ben, sync } = await pair()
  const seen: boolean[] = []
  ada.on('update', ({ transaction }) => seen.push(isRemoteTransaction(transaction)))
  type(ada, '!', 'noon')
  type(ben, 's', 'Sail')
  await sync()
  expect(seen).toEqual([false, true])
})

test('others see a new name', async () => {
  const { ada } = await pair()
  ada.commands.updateUser({ name: 'Lady Ada' })
  expect(ada.sent.at(-1)).toEqual({ name: 'Lady Ada', color: 'red' })
})

test('a field may be given by a function', async () => {
  const { document } = openDocument('ada')
  const editor = open('ada', { document, field: () => document.root.body })
  await settled()
  type(editor, 'Hi')
  expect(`${document.root.body}`).toBe('Hi')
})

test.each([
  [{ document: undefined }, 'expected a document'],
  [{ field: 'default' }, 'richText() field, got "default"'],
  [{ comments: 'body' }, 'commentThreads() field, got "body"'],
])('the options %j are refused', (options, message) => {
  expect(() => open('ada', options)).toThrow(message)
})

test('the schema needs no document, and has the mark only with comments', () => {
  expect(getSchema([StarterKit, Collaboration]).marks).not.toHaveProperty('comment')
  expect(getSchema([StarterKit, Collaboration.configure({ comments: 'comments' })]).marks).toHaveProperty('comment')
})

test('suggestions are accepted and rejected, each as one undo step', async () => {
  const { ada, ben, sync } = await pair()
  ben.commands.setSuggesting(true)
  ben.commands.setSuggesting(true)
  expect(isSuggesting(ben.state)).toBe(true)
  type(ben, ' home', 'Sail')
  type(ben, ' today', 'noon')
  await sync()
  expect(shownSuggestions(ada.state).map(({ by }) => by)).toEqual(['ben', 'ben'])
  const [home = '', today = ''] = shownSuggestions(ada.state).map(({ id }) => id)
  expect(ada.commands.acceptSuggestion('unknown')).toBe(false)
  ada.chain().acceptSuggestion(home).rejectSuggestion(today).run()
  expect([ada.getText(), `${ada.doc.root.body}`]).toEqual(['Sail home at noon', 'Sail home at noon'])
  ada.commands.undo()
  await sync()
  expect(shownSuggestions(ben.state)).toHaveLength(1)
  ben.setEditable(false)
  expect(ben.can().rejectAllSuggestions()).toBe(false)
  ada.commands.acceptAllSuggestions()
  expect(`${ada.doc.root.body}`).toBe('Sail home at noon today')
})

test('the last switch of suggestion mode in a chain decides', async () => {
  const { ada } = await pair()
  ada.chain().setSuggesting(true).setSuggesting(false).run()
  expect(isSuggesting(ada.state)).toBe(false)
  ada.chain().toggleSuggesting().toggleSuggesting().run()
  expect(isSuggesting(ada.state)).toBe(false)
  ada.chain().setSuggesting(false).toggleSuggesting().setSuggesting(true).run()
  expect(isSuggesting(ada.state)).toBe(true)
})

test.each(['toggleBulletList', 'toggleBlockquote', 'toggleCodeBlock'] as const)(
  'suggesting %s in the last paragraph leaves the caret there',
  async (command) => {
    const { ada, sync } = await pair()
    ada.chain().setSuggesting(true).setTextSelection(rangeOf(ada, 'noon').to).run()
    ada.commands[command]()
    await sync()
    type(ada, '!')
    await sync()
    ada.commands.acceptAllSuggestions()
    await sync()
    expect(ada.state.doc.children.map(({ textContent }) => textContent)).toEqual(['Sail at noon!', ''])
  },
)

describe('commands in one task', () => {
  test('do not store what the one before only suggested', async () => {
    const { ada, ben, sync } = await pair()
    ada.chain().setSuggesting(true).setTextSelection(rangeOf(ada, 'noon').to).run()
    ada.commands.setHeading({ level: 1 })
    ada.commands.setSuggesting(false)
    ada.commands.updateAttributes('heading', { level: 2 })
    await sync()
    expect(ben.state.doc.child(0).type.name).toBe('paragraph')
    expect(shownSuggestions(ben.state)).toHaveLength(1)
  })

  test('suggest the same as commands with pauses', async () => {
    const suggested = async (pause?: () => Promise<void>): Promise<string> => {
      const { ada, ben, sync } = await pair()
      ada.chain().setSuggesting(true).setTextSelection(rangeOf(ada, 'noon').to).run()
      const steps = [
        () => ada.commands.toggleBulletList(),
        () => ada.commands.toggleOrderedList(),
        () => ada.commands.insertContent('!'),
        () => ada.commands.enter(),
        () => ada.commands.insertContent('two'),
      ]
      for (const step of steps) {
        step()
        if (pause) await pause()
      }
      await sync()
      ben.commands.acceptAllSuggestions()
      await sync()
      return `${ben.state.doc}`
    }
    expect(await suggested()).toBe(await suggested(settled))
  })
})

describe('a comment', () => {
  test('is answered, resolved and restored', async () => {
    const { ada, ben, sync } = await pair()
    expect(ada.can().addComment('')).toBe(false)
    comment(ada, 'noon', 'Too late?')
    await sync()
    const id = shownComments(ben.state)[0]?.id ?? ''
    ben.commands.replyToComment(id, 'No')
    await sync()
    const thread = { author: 'ada', text: 'Too late?', quote: 'noon', replies: [{ author: 'ben', text: 'No' }] }
    expect(shownComments(ada.state)).toMatchObject([thread])
    expect(ada.can().undo()).toBe(false)
    ada.commands.resolveComment(id)
    await sync()
    expect([shownComments(ben.state), highlighted(ben)]).toEqual([[], []])
    ada.commands.undo()
    await sync()
    expect([shownComments(ben.state), highlighted(ben)]).toMatchObject([[thread], ['noon']])
  })

  test.each([
    ['in a read-only editor', (editor: Editor) => editor.setEditable(false)],
    ['while suggesting', (editor: Editor) => editor.commands.toggleSuggesting()],
    ['on code', (editor: Editor) => editor.commands.setCodeBlock()],
  ])('made %s follows its text', async (_, prepare) => {
    const { ada, ben, sync } = await pair()
    prepare(ada)
    comment(ada, 'noon', 'Too late?')
    type(ben, ' home', 'Sail')
    await sync()
    for (const editor of [ada, ben]) expect(highlighted(editor)).toEqual(['noon'])
    expect(shownSuggestions(ben.state)).toEqual([])
    ben.commands.deleteRange(rangeOf(ben, 'noon'))
    await sync()
    expect(shownComments(ada.state)).toMatchObject([{ quote: '', range: undefined }])
  })

  test('has its range and quote in the transaction that changes its text', async () => {
    const { ada, sync } = await pair()
    comment(ada, 'noon', 'Too late?')
    await sync()
    type(ada, ' home', 'Sail')
    type(ada, 'o', 'no')
    expect(shownComments(ada.state)).toMatchObject([{ quote: 'nooon', range: rangeOf(ada, 'nooon') }])
    ada.commands.deleteRange(rangeOf(ada, 'nooon'))
    expect(shownComments(ada.state)).toMatchObject([{ quote: '', range: undefined }])
  })

  test('on a column quotes only its cells', async () => {
    const { ada, ben, sync } = await pair(kitWithTables)
    ada.commands.setContent('<table><tr><td>a1<td>b1<tr><td>a2<td>b2</table><p>z</p>')
    await sync()
    const cellOf = (word: string) => ada.state.doc.resolve(rangeOf(ada, word).to).before(-1)
    ada.commands.setCellSelection({ anchorCell: cellOf('a1'), headCell: cellOf('a2') })
    ada.commands.addComment('Sum?')
    await sync()
    expect(shownComments(ben.state)).toMatchObject([{ quote: 'a1 a2' }])
  })

  test('of a read-only editor covers only the selected blocks or cells', async () => {
    const { ada, ben, sync } = await pair(kitWithTables)
    ada.commands.setContent('<hr><p>top</p><table><tr><td>a1<td>b1<tr><td>a2<td>b2</table><p>z</p>')
    await sync()
    ada.setEditable(false)
    const cellOf = (word: string) => ada.state.doc.resolve(rangeOf(ada, word).to).before(-1)
    expect(ada.chain().setNodeSelection(0).addComment('Rule?').run()).toBe(false)
    ada.chain().setNodeSelection(1).addComment('Title?').run()
    ada
      .chain()
      .setCellSelection({ anchorCell: cellOf('a1'), headCell: cellOf('b1') })
      .addComment('Sum?')
      .run()
    await sync()
    expect(shownComments(ben.state).map(({ quote }) => quote)).toEqual(['top', 'a1 b1'])
  })

  test.each(['at', 't no', 'Sail at noon'])(
    'of a read-only editor returns when undo restores "%s"',
    async (deleted) => {
      const { ada, ben, sync } = await pair()
      ada.setEditable(false)
      comment(ada, 'at', 'Or before?')
      await sync()
      ben.commands.deleteRange(rangeOf(ben, deleted))
      await sync()
      ben.commands.undo()
      await sync()
      for (const { state } of [ada, ben]) expect(shownComments(state)).toMatchObject([{ quote: 'at' }])
    },
  )

  test('is all that a commenter writes, even in an editable editor', async () => {
    const errors: unknown[] = []
    const editor = open('ada', { onError: (error) => void errors.push(error) })
    editor.document.change(({ body }) => body.insert(0, 'Sail at noon'))
    const before = editor.doc.root.body.toJSON()
    Object.assign(editor.document, { access: { mayWrite: ([field]: string[] = []) => field !== 'body' } })
    type(editor, 's', 'Sail')
    await expect.poll(() => editor.getText()).toBe('Sail at noon')
    comment(editor, 'noon', 'Too late?')
    await expect.poll(() => highlighted(editor)).toEqual(['noon'])
    expect(editor.doc.root.body.toJSON()).toEqual(before)
    expect(errors).toMatchObject([{ code: 'CLIENT_READ_ONLY' }])
  })

  test('cannot be added, answered or resolved by a user who may not write the threads', async () => {
    const { ada, sync } = await pair()
    comment(ada, 'noon', 'Too late?')
    await sync()
    const { id } = shownComments(ada.state)[0] as { id: string }
    ada.commands.setTextSelection(rangeOf(ada, 'Sail'))
    const possible = () => [ada.can().addComment(''), ada.can().replyToComment(id, ''), ada.can().resolveComment(id)]
    expect(possible()).toEqual([true, true, true])
    Object.assign(ada.document, { access: { mayWrite: ([field]: string[] = []) => field !== 'comments' } })
    expect(possible()).toEqual([false, false, false])
  })

  test('overlaps a concurrent one', async () => {
    const { ada, ben, sync } = await pair()
    comment(ada, 'at noon', 'When?')
    comment(ben, 'Sail at', 'How?')
    await sync()
    expect(shownComments(ada.state).map(({ quote }) => quote)).toEqual(['Sail at', 'at noon'])
  })

  test('with malformed cursors is listed', async () => {
    const { ada, ben, sync } = await pair()
    ben.doc.change(({ comments }) => void comments.create({ text: 'Lost', start: '?', end: '?' }))
    await sync()
    expect(shownComments(ada.state)).toMatchObject([{ text: 'Lost', range: undefined }])
  })

  test('that cannot be stored is reported', async () => {
    const errors: unknown[] = []
    const editor = open('ada', { onError: (error) => errors.push(error) })
    await settled()
    type(editor, 'noon')
    editor.document.change = () => {
      throw new Error('read-only')
    }
    comment(editor, 'noon', 'Too late?')
    expect([errors, highlighted(editor)]).toEqual([[new Error('read-only')], []])
  })
})

describe('in a chain', () => {
  async function withText() {
    const editor = open('ada')
    editor.document.change(({ body }) => body.insert(0, 'Sail at noon'))
    await settled()
    return editor
  }

  test('a comment stays with the text that was selected for it', async () => {
    const editor = await withText()
    editor.chain().setTextSelection({ from: 6, to: 8 }).addComment('when?').insertContentAt(1, 'X').run()
    await settled()
    expect(shownComments(editor.state)).toMatchObject([{ range: { from: 7, to: 9 } }])
  })

  test('what was just suggested can be accepted', async () => {
    const editor = await withText()
    editor.commands.setSuggesting(true)
    editor.chain().insertContentAt(1, 'X').acceptAllSuggestions().run()
    expect(editor.doc.root.body.toString()).toBe('XSail at noon')
  })
})
