/**
 * What two people end with who edit one rich text at the same time. Blocks are written `type(text)`, marks
 * `<bold|text>`.
 */
import { describe, expect, test } from 'vitest'
import { Doc, defineSchema, defineSeed, type RichText, richText } from '../../src/index.ts'
import type { RichNode } from '../../src/rich/tree.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schema = defineSchema({ body: richText({ marks: { colour: 'grows', comment: 'overlaps' } }) })
const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })
type Edit = (body: RichText) => void

const p = (text: string): RichNode => ({ type: 'paragraph', ...(text && { content: [{ type: 'text', text }] }) })
const list = (...items: string[]): RichNode => ({
  type: 'bullet_list',
  content: items.map((item) => ({ type: 'list_item', content: [p(item)] })),
})

const short: Readonly<Record<string, string>> = {
  paragraph: 'p',
  list_item: 'li',
  bullet_list: 'ul',
  ordered_list: 'ol',
}

function show({ type, attrs, text, marks = [], content = [] }: RichNode): string {
  if (type === 'text') {
    const names = marks.map(
      (mark) =>
        mark.type +
        Object.values(mark.attrs ?? {})
          .map((value) => `:${value}`)
          .join(''),
    )
    return names.length === 0 ? `${text}` : `<${names.sort().join(',')}|${text}>`
  }
  const isBlock = content.length === 0 || content[0]?.type === 'text'
  return `${short[type] ?? type}${Object.values(attrs ?? {}).join('')}(${content.map(show).join(isBlock ? '' : ' ')})`
}
const shown = (body: RichText): string => body.toJSON().content.map(show).join(' ')

/** Where a text begins, and where it ends. */
function find(body: RichText, text: string): [number, number] {
  const units = body
    .blocks()
    .map(({ runs }) => runs.map((run) => run.text).join(''))
    .join('\n')
  const at = units.indexOf(text)
  expect(at, `"${text}" in "${units}"`).toBeGreaterThanOrEqual(0)
  return [at, at + text.length]
}

const type =
  (behind: string, text: string): Edit =>
  (body) =>
    body.insert(find(body, behind)[1], text)
const enter = (behind: string): Edit => type(behind, '\n')
const join =
  (block: string): Edit =>
  (body) =>
    body.delete(find(body, block)[0] - 1, 1)
const mark =
  (text: string, name: string, value: string | true | null | { id: string } = true): Edit =>
  (body) =>
    body.mark(...find(body, text), name, value as never)
const block =
  (text: string, head: { type: string; attrs?: { level: number } }): Edit =>
  (body) =>
    body.setBlocks(...find(body, text), head)
const wrap =
  (text: string, ...types: string[]): Edit =>
  (body) =>
    body.wrap(...find(body, text), ...types.map((each) => ({ type: each })))
const remove =
  (text: string): Edit =>
  (body) =>
    body.deleteBlocks(...find(body, text))
const cut =
  (text: string): Edit =>
  (body) =>
    body.delete(find(body, text)[0], text.length)
/** What an editor does that shows another tree. */
const become =
  (...content: RichNode[]): Edit =>
  (body) =>
    body.set({ content })

interface Case {
  readonly begin: readonly RichNode[]
  readonly one: Edit
  readonly other: Edit
  readonly undo?: true
  readonly want: string | readonly string[]
}

/**
 * Both replicas, whichever of them wins ties. With `undo` the first one takes its edit back after the second has
 * edited, too.
 */
function outcomes({ begin, one, other, undo }: Case): string[] {
  return [
    ['b1', 'b2'],
    ['b2', 'b1'],
  ].map((names) => {
    const start = open('a')
    start.change(({ body }) => body.set({ content: begin }))
    const [left, right] = names.map((name) => {
      const doc = open(name)
      doc.apply(start.snapshot())
      return doc
    }) as [ReturnType<typeof open>, ReturnType<typeof open>]
    const meet = (): void => {
      for (const [to, from] of [
        [left, right],
        [right, left],
      ] as const)
        to.apply(from.snapshot())
    }
    const manager = left.undoManager()
    left.change(({ body }) => one(body))
    if (undo) meet()
    right.change(({ body }) => other(body))
    meet()
    if (undo) {
      manager.undo()
      meet()
    }
    const [a, b] = [shown(left.root.body), shown(right.root.body)]
    expect(b).toBe(a)
    const fresh = open('fresh')
    fresh.apply(left.snapshot())
    expect(shown(fresh.root.body), 'a fresh replica shows the same').toBe(a)
    return a
  })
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
  '6 join ‖ join the next': { begin: [p('a'), p('b'), p('c')], one: join('b'), other: join('c'), want: 'p(abc)' },
  '7 bold ‖ type at both ends': {
    begin: [p('the fox ran')],
    one: mark('fox', 'bold'),
    other: (body) => {
      type('fox', 'es')(body)
      type('the ', 'big ')(body)
    },
    want: 'p(the big <bold|foxes> ran)',
  },
  '8 link ‖ type at its end': {
    begin: [p('see page now')],
    one: mark('page', 'link', 'u'),
    other: type('page', 's'),
    want: 'p(see <link|page>s now)',
  },
  '9 bold over bold': {
    begin: [p('The fox jumped')],
    one: mark('The fox', 'bold'),
    other: mark('fox jumped', 'bold'),
    want: 'p(<bold|The fox jumped>)',
  },
  '10 two colours overlap': {
    begin: [p('The fox jumped')],
    one: mark('The fox', 'colour', { id: 'red' }),
    other: mark('fox jumped', 'colour', { id: 'blue' }),
    want: ['p(<colour:red|The ><colour:blue|fox jumped>)', 'p(<colour:red|The fox><colour:blue| jumped>)'],
  },
  '11 two comments overlap': {
    begin: [p('The fox jumped')],
    one: mark('The fox', 'comment/1', { id: '1' }),
    other: mark('fox jumped', 'comment/2', { id: '2' }),
    want: 'p(<comment:1|The ><comment:1,comment:2|fox><comment:2| jumped>)',
  },
  '12 delete block ‖ type in it': {
    begin: [p('keep'), p('gone'), p('end')],
    one: remove('gone'),
    other: type('gone', '!'),
    want: 'p(keep) p(!) p(end)',
  },
  '12 delete the last block ‖ type in it': {
    begin: [p('keep'), p('gone')],
    one: remove('gone'),
    other: type('gone', '!'),
    want: 'p(keep) p(!)',
  },
  '12 delete the first block ‖ type in it': {
    begin: [p('gone'), p('keep')],
    one: remove('gone'),
    other: type('gone', '!'),
    want: 'p(!) p(keep)',
  },
  '13 move block ‖ type in it': {
    begin: [p('one'), p('two'), p('three')],
    one: become(p('two'), p('three'), p('one')),
    other: type('one', '!'),
    want: 'p(two) p(three) p(one!)',
  },
  '14 move block up ‖ down': {
    begin: [p('one'), p('two'), p('three')],
    one: become(p('one'), p('three'), p('two')),
    other: become(p('two'), p('one'), p('three')),
    want: ['p(one) p(three) p(two)', 'p(two) p(one) p(three)'],
  },
  '15 heading ‖ type in it': {
    begin: [p('title')],
    one: block('title', { type: 'h' }),
    other: type('title', '!'),
    want: 'h(title!)',
  },
  '16 heading ‖ split it': {
    begin: [p('one two')],
    one: block('one', { type: 'h' }),
    other: enter('one'),
    want: 'h(one) h( two)',
  },
  '17 heading 1 ‖ heading 2': {
    begin: [p('title')],
    one: block('title', { type: 'h', attrs: { level: 1 } }),
    other: block('title', { type: 'h', attrs: { level: 2 } }),
    want: ['h1(title)', 'h2(title)'],
  },
  '18 indent an item ‖ type in it': {
    begin: [list('a', 'b', 'c')],
    one: become({
      type: 'bullet_list',
      content: [{ type: 'list_item', content: [p('a'), list('b')] }, ...(list('c').content ?? [])],
    }),
    other: type('b', '!'),
    want: 'ul(li(p(a) ul(li(p(b!)))) li(p(c)))',
  },
  '19 indent b ‖ indent c': {
    begin: [list('a', 'b', 'c')],
    one: become({
      type: 'bullet_list',
      content: [{ type: 'list_item', content: [p('a'), list('b')] }, ...(list('c').content ?? [])],
    }),
    other: become({
      type: 'bullet_list',
      content: [...(list('a').content ?? []), { type: 'list_item', content: [p('b'), list('c')] }],
    }),
    want: 'ul(li(p(a) ul(li(p(b) ul(li(p(c)))))))',
  },
  '20 wrap in a list ‖ heading': {
    begin: [p('one'), p('two')],
    one: wrap('one', 'bullet_list', 'list_item'),
    other: block('one', { type: 'h' }),
    want: 'ul(li(h(one))) p(two)',
  },
  '21 two neighbours wrapped in lists': {
    begin: [p('one'), p('two')],
    one: wrap('one', 'bullet_list', 'list_item'),
    other: wrap('two', 'bullet_list', 'list_item'),
    want: 'ul(li(p(one))) ul(li(p(two)))',
  },
  '22 quote a block ‖ split it': {
    begin: [p('one two')],
    one: wrap('one', 'quote'),
    other: enter('one'),
    want: 'quote(p(one) p( two))',
  },
  '23 quote a list ‖ add an item': {
    begin: [list('a', 'b')],
    one: become({ type: 'quote', content: [list('a', 'b')] }),
    other: become(list('a', 'x', 'b')),
    want: 'quote(ul(li(p(a)) li(p(x)) li(p(b))))',
  },
  '24 number a list ‖ add an item': {
    begin: [list('a', 'b', 'c')],
    one: become({ ...list('a', 'b', 'c'), type: 'ordered_list' }),
    other: become(list('a', 'x', 'b', 'c')),
    want: 'ol(li(p(a)) li(p(x)) li(p(b)) li(p(c)))',
  },
  '26 undo a split ‖ type in the tail': {
    begin: [p('one two')],
    one: enter('one'),
    undo: true,
    other: type('two', '!'),
    want: 'p(one two!)',
  },
  '27 undo a join ‖ type in the second': {
    begin: [p('one'), p('two')],
    one: join('two'),
    undo: true,
    other: type('two', '!'),
    want: 'p(one) p(two!)',
  },
  '28 undo bold ‖ type inside': {
    begin: [p('the fox ran')],
    one: mark('fox', 'bold'),
    undo: true,
    other: type('fo', 'O'),
    want: 'p(the foOx ran)',
  },
  '29 bold a paragraph ‖ split it': {
    begin: [p('one two')],
    one: mark('one two', 'bold'),
    other: enter('one'),
    want: 'p(<bold|one>) p(<bold| two>)',
  },
  '30 split ‖ bold the tail': {
    begin: [p('one two')],
    one: enter('one'),
    other: mark('two', 'bold'),
    want: 'p(one) p( <bold|two>)',
  },
  '31 paste blocks ‖ type there': {
    begin: [p('one two')],
    one: (body) => {
      type('one', 'X\nY')(body)
      mark('X', 'bold')(body)
    },
    other: type('one', '!'),
    want: ['p(one!<bold|X>) p(Y two)', 'p(one<bold|X>) p(Y! two)'],
  },
  '32 both type in an empty block': {
    begin: [p('a'), p('')],
    one: (body) => body.insert(2, 'x'),
    other: (body) => body.insert(2, 'y'),
    want: ['p(a) p(xy)', 'p(a) p(yx)'],
  },
  '33 delete over three blocks ‖ type in the middle': {
    begin: [p('one'), p('two'), p('three')],
    one: cut('ne\ntwo\nthr'),
    other: type('two', '!'),
    want: 'p(o!ee)',
  },
  '34 each deletes one of two blocks of a quote': {
    begin: [{ type: 'quote', content: [p('a'), p('b')] }, p('end')],
    one: remove('a'),
    other: remove('b'),
    want: 'p(end)',
  },
}

describe.each(Object.entries(cases))('%s', (_, each) => {
  test('ends as both meant it, in both orders of ids', () => {
    const wanted = typeof each.want === 'string' ? [each.want] : each.want
    for (const outcome of outcomes(each)) expect(wanted).toContain(outcome)
  })
})

test('text typed behind a link does not belong to it, even where its last letters were deleted', () => {
  const doc = open('a')
  doc.change(({ body }) => {
    body.set({ content: [p('see page now')] })
    mark('page', 'link', 'u')(body)
  })
  doc.change(({ body }) => cut('ge')(body))
  doc.change(({ body }) => type('pa', 'X')(body))
  expect(shown(doc.root.body)).toBe('p(see <link|pa>X now)')
})

test('text typed behind two marks that end at different deleted letters has neither', () => {
  const doc = open('a')
  doc.change(({ body }) => {
    body.set({ content: [p('see page now')] })
    body.mark(4, 7, 'link', 'u')
    body.mark(4, 8, 'code')
  })
  doc.change(({ body }) => body.delete(6, 2))
  doc.change(({ body }) => body.insert(6, 'X'))
  const [block] = doc.root.body.blocks()
  expect(block?.runs.find(({ text }) => text.includes('X'))?.marks).toEqual({})
})

test('text typed behind a link goes on in its block, even where the end of the link was in a deleted one', () => {
  const doc = open('a')
  doc.change(({ body }) => {
    body.set({ content: [p('see page'), p('now')] })
    body.mark(4, body.length, 'link', 'u')
  })
  doc.change(({ body }) => body.deleteBlocks(9, 9))
  doc.change(({ body }) => body.insert(8, 'X'))
  expect(shown(doc.root.body)).toBe('p(see <link|page>X)')
})

test('the rest of a mark keeps taking in what is typed at its end', () => {
  const doc = open('a')
  doc.change(({ body }) => {
    body.set({ content: [p('the fox ran')] })
    mark('fox', 'bold')(body)
  })
  doc.change(({ body }) => cut('x ran')(body))
  doc.change(({ body }) => type('fo', 'g')(body))
  expect(shown(doc.root.body)).toBe('p(the <bold|fog>)')
})

test('a seed keeps its formatting, and edits of it merge', () => {
  const content = [p('one two'), list('a', 'b')]
  const seed = defineSeed(schema, ({ body }) => {
    body.set({ content })
    mark('two', 'bold')(body)
  })
  const docs = ['b', 'c'].map((name) => {
    const doc = open(name)
    doc.apply(seed.change(INCARNATION))
    return doc
  })
  const [one, other] = docs as [ReturnType<typeof open>, ReturnType<typeof open>]
  expect(shown(one.root.body)).toBe('p(one <bold|two>) ul(li(p(a)) li(p(b)))')
  one.change(({ body }) => mark('one', 'italic')(body))
  other.change(({ body }) => type('two', '!')(body))
  one.apply(other.snapshot())
  expect(shown(one.root.body)).toBe('p(<italic|one> <bold|two!>) ul(li(p(a)) li(p(b)))')
})

test('of two marks in one change the later one shows', () => {
  for (const colours of [
    ['red', 'blue'],
    ['blue', 'red'],
  ] as const) {
    const doc = open('a')
    doc.change(({ body }) => {
      body.insert(0, 'abc')
      body.mark(0, 3, 'colour', colours[0])
      body.mark(1, 2, 'colour', colours[1])
    })
    const shownMarks = doc.root.body.blocks()[0]?.runs.map(({ marks }) => marks.colour)
    expect(shownMarks).toEqual([colours[0], colours[1], colours[0]])
  }
})
