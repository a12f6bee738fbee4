import { splitListItem } from '@tiptap/pm/schema-list'
import { splitBlock } from 'prosemirror-commands'
import { describe, expect, test } from 'vitest'
import { behind, node, p } from '../tiptap/editors.ts'
import { at, change, type Edit, fill, merged, ORDERS, open, outline, schema, typing } from './edits.ts'

const image = (position: number, src: string): Edit =>
  change((tr) => tr.replaceRangeWith(position, position, schema.node('image', { src })))
const style = (attrs: object): Edit => change((tr) => tr.addMark(1, 4, schema.mark('style', attrs)))
const keys =
  (position: number, text: string): Edit =>
  (editor) => {
    for (const [i, letter] of [...text].entries()) change((tr) => tr.insertText(letter, position + i))(editor)
  }

describe.each(ORDERS)('replicas %s', (names) => {
  describe.each([
    ['of a new text', [], 1],
    ['at the top', [p(), p('b')], 1],
    ['between others', [p('a'), p(), p('b')], 4],
  ])('an empty line %s', (_, content, position) => {
    test.each([
      ['another image', image(position, 'y')],
      ['text', fill('y')],
    ])('takes an image and %s', async (_what, edit) => {
      const [a, b] = await open(content, names)
      image(position, 'x')(a)
      edit(b)
      expect(outline(await merged(a, b))).toMatch(/^(a,)?(x,y|y,x)(,b)?$/)
    })
  })

  test.each([
    ['one', 'one!,x,two'],
    ['two', 'one,two!,x'],
  ])('text at the end of "%s" stays out of a new neighbour', async (word, expected) => {
    const [a, b] = await open([p('one'), p('two')], names)
    at(word, splitBlock, 'x')(a)
    typing(word, '!')(b)
    expect(outline(await merged(a, b))).toBe(expected)
  })

  test.each(['one', 'two'])('a tick stays with the task "%s" beside Enter at its start', async (word) => {
    const [a, b] = await open([node('taskList', node('taskItem', p('one')), node('taskItem', p('two')))], names)
    const start = behind(a, word) - word.length
    change((tr) => tr.setNodeAttribute(start - 2, 'checked', true))(a)
    b.select(start).run(splitListItem(b.state.doc.resolve(start).node(-1).type))
    fill('x')(b)
    const list = (await merged(a, b)).child(0)
    expect(outline(list)).toBe('one,two'.replace(word, `x,${word}`))
    expect(list.children.filter(({ attrs }) => attrs.checked).map(outline)).toEqual([word])
  })

  test('two replacements of a word stay two words, also while typing goes on', async () => {
    const [a, b] = await open([p('the cat.')], names)
    a.select(5, 8).type('bat')
    for (const end of [8, 7, 6]) b.select(end - 1, end).type('')
    b.type('co')
    await merged(a, b)
    a.type('s')
    b.type('w')
    expect(outline(await merged(a, b))).toMatch(/^the (bats cow|cow bats)\.$/)
  })

  test('letters that are added to a replaced word stay apart from its replacement', async () => {
    const [a, b] = await open([p('the cat.')], names)
    a.select(5, 8).type('dog')
    typing('cat', 's')(b)
    expect(outline(await merged(a, b))).toBe('the dog s.')
  })

  test('edits of a footnote merge, round after round', async () => {
    const [a, b] = await open([p(node('footnote', 'on page'), '.')], names)
    keys(2, 'see ')(a)
    keys(9, ' 12')(b)
    change((tr) => tr.delete(2, 5))(b)
    expect(outline(await merged(a, b))).toBe('see page 12.')
    for (const editor of [a, b]) change((tr) => tr.addMark(2, 5, schema.mark('bold')))(editor)
    keys(behind(a, '12'), ' ab')(a)
    keys(behind(b, '12'), ' cd')(b)
    expect(`${await merged(a, b)}`).toMatch(/footnote\(bold\("see"\), " page 12( ab cd| cd ab)"\)/)
  })
})

test('undo in a footnote keeps a concurrent edit', async () => {
  const [a, b] = await open([p(node('footnote', 'page'), '.')])
  const steps = a.doc.undoManager()
  keys(2, 'x')(a)
  keys(6, 's')(b)
  await merged(a, b)
  steps.undo()
  expect(outline(await merged(a, b))).toBe('pages.')
})

test('attributes of a mark merge one by one, and can be removed', async () => {
  const [a, b] = await open([p('one')])
  const attrs = async () => (await merged(a, b)).nodeAt(1)?.marks[0]?.attrs
  style({ font: 'serif' })(a)
  style({ size: 9 })(b)
  expect(await attrs()).toEqual({ font: 'serif', size: 9 })
  style({ size: 9 })(b)
  style({ font: 'serif', size: 12 })(a)
  expect(await attrs()).toEqual({ font: null, size: 12 })
})

test.each([
  ['a container', 0],
  ['an inline node', 2],
])('attributes of %s merge one by one', async (_, position) => {
  const [a, b] = await open([node('callout', p('x'))])
  change((tr) => tr.insert(2, schema.node('footnote')))(a)
  await merged(a, b)
  for (const font of ['mono', 'serif']) change((tr) => tr.setNodeAttribute(position, 'font', font))(a)
  const steps = b.doc.undoManager()
  change((tr) => tr.setNodeAttribute(position, 'size', 9))(b)
  expect((await merged(a, b)).nodeAt(position)?.attrs).toEqual({ font: 'serif', size: 9 })
  steps.undo()
  expect((await merged(a, b)).nodeAt(position)?.attrs).toEqual({ font: 'serif', size: null })
})

test.each([
  [0, 'y,a,b,c,d'],
  [3, 'a,y,b,c,d'],
  [9, 'a,b,c,y,d'],
  [12, 'a,b,c,d,y'],
])('an image that is moved to %i keeps a concurrent attribute', async (to, expected) => {
  const picture = { type: 'image', attrs: { src: 'x' } }
  const [a, b] = await open([p('a'), p('b'), picture, p('c'), p('d')])
  change((tr) => tr.delete(6, 7).insert(to, schema.nodeFromJSON(picture)))(a)
  change((tr) => tr.setNodeAttribute(6, 'src', 'y'))(b)
  expect(outline(await merged(a, b))).toBe(expected)
})
