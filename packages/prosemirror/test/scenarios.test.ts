/**
 * Two people in two editors at the same time, with the commands that editors have. Blocks are written `type(text)`,
 * marks `<bold|text>`.
 */
import type { RichNode } from '@joinery/core'
import { setBlockType, splitBlock, wrapIn } from 'prosemirror-commands'
import type { Mark, MarkType, Node, NodeType } from 'prosemirror-model'
import { liftListItem, sinkListItem, splitListItem, wrapInList } from 'prosemirror-schema-list'
import { type Command, TextSelection } from 'prosemirror-state'
import { describe, expect, test } from 'vitest'
import { Editor, makeDoc, meet, nodes, setContent } from './editor.ts'

type Edit = (editor: Editor) => void

const node = (name: string): NodeType => nodes.nodes[name] as NodeType
const markType = (name: string): MarkType => nodes.marks[name] as MarkType

const p = (text: string): RichNode => ({ type: 'paragraph', ...(text && { content: [{ type: 'text', text }] }) })
const ul = (...items: string[]): RichNode => ({
  type: 'bullet_list',
  content: items.map((item) => ({ type: 'list_item', content: [p(item)] })),
})

/** The positions before and behind a text. */
function find({ state }: Editor, text: string): [number, number] {
  let at = -1
  state.doc.descendants((each, position) => {
    const index = each.isTextblock ? each.textContent.indexOf(text) : -1
    if (index >= 0 && at < 0) at = position + 1 + index
  })
  expect(at, `"${text}" in ${state.doc}`).toBeGreaterThanOrEqual(0)
  return [at, at + text.length]
}

/** Runs a command with the caret behind a text, as a key does. */
const behind =
  (text: string, command: Command): Edit =>
  (editor) => {
    expect(editor.select(find(editor, text)[1]).run(command)).toBe(true)
  }
const type =
  (text: string, typed: string): Edit =>
  (editor) =>
    editor.select(find(editor, text)[1]).type(typed)
const enter = (text: string): Edit => behind(text, splitBlock)
const join =
  (text: string): Edit =>
  ({ state, view, ...rest }) => {
    const at = find({ state, view, ...rest } as Editor, text)[0]
    view.dispatch(state.tr.join(at - 1))
  }
const mark =
  (text: string, name: string, attrs?: Mark['attrs']): Edit =>
  (editor) => {
    const [from, to] = find(editor, text)
    editor.view.dispatch(editor.state.tr.addMark(from, to, markType(name).create(attrs)))
  }
const cutBlock =
  (text: string): Edit =>
  (editor) => {
    const at = editor.state.doc.resolve(find(editor, text)[0])
    editor.view.dispatch(editor.state.tr.delete(at.before(), at.after()))
  }
const drop =
  (text: string, toStart: boolean): Edit =>
  (editor) => {
    const at = editor.state.doc.resolve(find(editor, text)[0])
    const tr = editor.state.tr.delete(at.before(1), at.after(1))
    editor.view.dispatch(tr.insert(toStart ? 0 : tr.doc.content.size, at.node(1)))
  }
const cut =
  (from: string, to: string): Edit =>
  (editor) =>
    editor.view.dispatch(editor.state.tr.delete(find(editor, from)[0], find(editor, to)[1]))
const wrapAll =
  (name: string): Edit =>
  (editor) => {
    const { state, view } = editor
    const selection = TextSelection.create(state.doc, 1, state.doc.content.size - 1)
    const range = selection.$from.blockRange(selection.$to, (each) => each.type.name === 'doc')
    view.dispatch(state.tr.wrap(range as never, [{ type: node(name) }]))
  }

const short: Readonly<Record<string, string>> = {
  paragraph: 'p',
  list_item: 'li',
  bullet_list: 'ul',
  ordered_list: 'ol',
  heading: 'h',
  blockquote: 'quote',
}

function show(each: Node): string {
  if (each.isText) {
    const names = each.marks.map(({ type: { name } }) => name).sort()
    return names.length === 0 ? `${each.text}` : `<${names}|${each.text}>`
  }
  const name = (short[each.type.name] ?? each.type.name) + (each.attrs.level ?? '')
  return `${name}(${each.children.map(show).join(each.isTextblock ? '' : ' ')})`
}

interface Case {
  readonly begin: readonly RichNode[]
  readonly one: Edit
  readonly other: Edit
  readonly want: string | readonly string[]
}

const cases: Readonly<Record<string, Case>> = {
  '1 split ‖ type at the end': {
    begin: [p('hello world')],
    one: enter('hello'),
    other: type('world', '!'),
    want: 'p(hello) p( world!)',
  },
  '2 split at two places': {
    begin: [p('one two three')],
    one: enter('one'),
    other: enter('two'),
    want: 'p(one) p( two) p( three)',
  },
  '3 both press Enter at one place': {
    begin: [p('one two')],
    one: enter('one'),
    other: enter('one'),
    want: 'p(one) p() p( two)',
  },
  '4 join ‖ split the second': {
    begin: [p('one'), p('two three')],
    one: join('two'),
    other: enter('two'),
    want: 'p(onetwo) p( three)',
  },
  '5 join ‖ type in the second': {
    begin: [p('one'), p('two')],
    one: join('two'),
    other: type('two', '!'),
    want: 'p(onetwo!)',
  },
  '6 join ‖ join the next': {
    begin: [p('a1'), p('b2'), p('c3')],
    one: join('b2'),
    other: join('c3'),
    want: 'p(a1b2c3)',
  },
  '7 bold ‖ type at both ends': {
    begin: [p('the fox ran')],
    one: mark('fox', 'strong'),
    other: (editor) => {
      type('fox', 'es')(editor)
      type('the ', 'big ')(editor)
    },
    want: 'p(the big <strong|foxes> ran)',
  },
  '8 link ‖ type at its end': {
    begin: [p('see page now')],
    one: mark('page', 'link', { href: 'u' }),
    other: type('page', 's'),
    want: 'p(see <link|page>s now)',
  },
  '9 bold over bold': {
    begin: [p('The fox jumped')],
    one: mark('The fox', 'strong'),
    other: mark('fox jumped', 'strong'),
    want: 'p(<strong|The fox jumped>)',
  },
  '12 delete block ‖ type in it': {
    begin: [p('keep'), p('gone')],
    one: cutBlock('gone'),
    other: type('gone', '!'),
    want: 'p(keep) p(!)',
  },
  '13 move block ‖ type in it': {
    begin: [p('one'), p('two'), p('three')],
    one: drop('one', false),
    other: type('one', '!'),
    want: 'p(two) p(three) p(one!)',
  },
  '14 move block up ‖ down': {
    begin: [p('one'), p('two'), p('three')],
    one: drop('two', false),
    other: drop('two', true),
    want: ['p(one) p(three) p(two)', 'p(two) p(one) p(three)'],
  },
  '15 heading ‖ type in it': {
    begin: [p('title')],
    one: behind('title', setBlockType(node('heading'), { level: 1 })),
    other: type('title', '!'),
    want: 'h1(title!)',
  },
  '16 heading ‖ split it': {
    begin: [p('one two')],
    one: behind('one', setBlockType(node('heading'), { level: 1 })),
    other: enter('one'),
    want: 'h1(one) h1( two)',
  },
  '17 heading 1 ‖ heading 2': {
    begin: [p('title')],
    one: behind('title', setBlockType(node('heading'), { level: 1 })),
    other: behind('title', setBlockType(node('heading'), { level: 2 })),
    want: ['h1(title)', 'h2(title)'],
  },
  '18 indent an item ‖ type in it': {
    begin: [ul('a1', 'b2', 'c3')],
    one: behind('b2', sinkListItem(node('list_item'))),
    other: type('b2', '!'),
    want: 'ul(li(p(a1) ul(li(p(b2!)))) li(p(c3)))',
  },
  '19 indent b ‖ indent c': {
    begin: [ul('a1', 'b2', 'c3')],
    one: behind('b2', sinkListItem(node('list_item'))),
    other: behind('c3', sinkListItem(node('list_item'))),
    want: 'ul(li(p(a1) ul(li(p(b2) ul(li(p(c3)))))))',
  },
  '20 wrap in a list ‖ heading': {
    begin: [p('one'), p('two')],
    one: behind('one', wrapInList(node('bullet_list'))),
    other: behind('two', setBlockType(node('heading'), { level: 1 })),
    want: 'ul(li(p(one))) h1(two)',
  },
  '21 two neighbours wrapped in lists': {
    begin: [p('one'), p('two')],
    one: behind('one', wrapInList(node('bullet_list'))),
    other: behind('two', wrapInList(node('bullet_list'))),
    want: 'ul(li(p(one))) ul(li(p(two)))',
  },
  '22 quote a block ‖ split it': {
    begin: [p('one two')],
    one: behind('one', wrapIn(node('blockquote'))),
    other: enter('one'),
    want: 'quote(p(one) p( two))',
  },
  '23 quote a list ‖ add an item': {
    begin: [ul('a1', 'b2')],
    one: wrapAll('blockquote'),
    other: behind('a1', splitListItem(node('list_item'))),
    want: 'quote(ul(li(p(a1)) li(p()) li(p(b2))))',
  },
  '24 number a list ‖ add an item': {
    begin: [ul('a1', 'b2', 'c3')],
    one: ({ state, view }) => view.dispatch(state.tr.setNodeMarkup(0, node('ordered_list'))),
    other: behind('a1', splitListItem(node('list_item'))),
    want: 'ol(li(p(a1)) li(p()) li(p(b2)) li(p(c3)))',
  },
  'lift an item ‖ type in it': {
    begin: [ul('a1', 'b2', 'c3')],
    one: behind('b2', liftListItem(node('list_item'))),
    other: type('b2', '!'),
    want: 'ul(li(p(a1))) p(b2!) ul(li(p(c3)))',
  },
  '29 bold a paragraph ‖ split it': {
    begin: [p('one two')],
    one: mark('one two', 'strong'),
    other: enter('one'),
    want: 'p(<strong|one>) p(<strong| two>)',
  },
  '30 split ‖ bold the tail': {
    begin: [p('one two')],
    one: enter('one'),
    other: mark('two', 'strong'),
    want: 'p(one) p( <strong|two>)',
  },
  '33 delete over three blocks ‖ type in the middle': {
    begin: [p('one'), p('two'), p('three')],
    one: cut('ne', 'thr'),
    other: type('two', '!'),
    want: 'p(o!ee)',
  },
  '34 each deletes one of two blocks of a quote': {
    begin: [{ type: 'blockquote', content: [p('a1'), p('b2')] }, p('end')],
    one: cutBlock('a1'),
    other: cutBlock('b2'),
    want: 'p(end)',
  },
}

describe.each(Object.entries(cases))('%s', (_, { begin, one, other, want }) => {
  test.each([
    ['b', 'c'],
    ['c', 'b'],
  ])('ends as both meant it: %s and %s', async (...names) => {
    const start = makeDoc('a')
    setContent(start, begin)
    const docs = names.map((name) => {
      const doc = makeDoc(name)
      doc.apply(start.snapshot())
      return doc
    })
    const [left, right] = await Promise.all(docs.map((doc) => new Editor(doc).ready()))
    one(left as Editor)
    other(right as Editor)
    meet(...docs)
    const [shown, same] = [left, right].map((editor) => editor?.state.doc.children.map(show).join(' '))
    expect(same).toBe(shown)
    expect(typeof want === 'string' ? [want] : want).toContain(shown)
  })
})

test('an edit of others changes no more of the editor than it has to, and leaves the caret at its character', async () => {
  const [a, b] = [makeDoc('a'), makeDoc('b')] as const
  setContent(
    a,
    Array.from({ length: 100 }, (_, i) => p(`Paragraph ${i}`)),
  )
  b.apply(a.snapshot())
  const [mine, other] = await Promise.all([new Editor(a).ready(), new Editor(b).ready()])
  mine.select(find(mine, 'Paragraph 50')[1])
  const caret = (): string => {
    const { $head } = mine.state.selection
    return $head.parent.textContent.slice(0, $head.parentOffset)
  }
  for (const edit of [
    type('Paragraph 5', 'x'),
    enter('Paragraph 7'),
    mark('Paragraph 50', 'strong'),
    type('Paragraph 9', '!'),
  ]) {
    mine.touched = 0
    edit(other)
    a.apply(b.snapshot())
    expect(mine.touched).toBeLessThan(3)
    expect(caret()).toBe('Paragraph 50')
  }
})
