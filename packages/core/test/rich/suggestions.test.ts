/**
 * What people end with who suggest changes of one text, and accept or reject them, at the same time. Insertions are
 * written `+text+`, deletions `-text-`.
 */
import { describe, expect, test } from 'vitest'
import { Doc, defineSchema, type RichNode, type RichText, richText } from '../../src/index.ts'
import { suggest, suggestions } from '../../src/suggestions.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schema = defineSchema({ body: richText() })
const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })
type TestDoc = ReturnType<typeof open>
type Edit = (body: RichText) => void

const by = (name: string) => ({ by: name, atMs: 1 })
const [ann, ben] = [by('Ann'), by('Ben')]

const p = (text: string): RichNode => ({ type: 'paragraph', ...(text && { content: [{ type: 'text', text }] }) })
const units = (body: RichText): string => body.parts.text.slice()
const find = (body: RichText, text: string): number => {
  const at = units(body).indexOf(text)
  expect(at, `"${text}" in "${units(body)}"`).toBeGreaterThanOrEqual(0)
  return at
}

/** The text with everything that is suggested. */
function shown(body: RichText): string {
  const signs = new Map<number, string>()
  for (const { parts } of suggestions(body).all) {
    for (const { kind, from, to } of parts) {
      const sign = { insertion: '+', deletion: '-', formatting: '*' }[kind]
      for (const at of [from, to]) signs.set(at, (signs.get(at) ?? '') + sign)
    }
  }
  return [...units(body), '']
    .map((unit, i) => (signs.get(i) ?? '') + unit)
    .join('')
    .replaceAll('\n', '/')
}
const plain = (body: RichText): string => `${body}`.replaceAll('\n', '/')

const inserts =
  (who = ann, behind = '', text = ''): Edit =>
  (body) =>
    suggest(body, who).insert(find(body, behind) + behind.length, text)
const deletes =
  (who: typeof ann, text: string): Edit =>
  (body) =>
    void suggest(body, who).delete(find(body, text), text.length)
const types =
  (behind: string, text: string): Edit =>
  (body) =>
    body.insert(find(body, behind) + behind.length, text)
const accepts: Edit = (body) => suggestions(body).accept()
const rejects: Edit = (body) => suggestions(body).reject()

function begin(...blocks: readonly string[]): TestDoc {
  const doc = open('first')
  doc.change(({ body }) => body.set({ content: blocks.map(p) }))
  return doc
}

interface Case {
  readonly name: string
  readonly begin?: readonly string[]
  /** What both have seen. */
  readonly before?: readonly Edit[]
  readonly one: readonly Edit[]
  readonly other: readonly Edit[]
  /** With what is suggested, and then without. */
  readonly ends: readonly [string, string]
}

const cases: readonly Case[] = [
  {
    name: 'one accepts a deletion while another types in it',
    before: [deletes(ann, 'two ')],
    one: [accepts],
    other: [types('tw', 'X')],
    ends: ['one Xthree', 'one Xthree'],
  },
  {
    name: 'one accepts a deletion, and another rejects it',
    before: [deletes(ann, 'two ')],
    one: [accepts],
    other: [rejects],
    ends: ['one three', 'one three'],
  },
  {
    name: 'one accepts an insertion, and another rejects it',
    before: [inserts(ann, 'one ', 'and ')],
    one: [accepts],
    other: [rejects],
    ends: ['one two three', 'one two three'],
  },
  {
    name: 'both accept',
    before: [inserts(ann, 'one ', 'and '), deletes(ann, 'two ')],
    one: [accepts],
    other: [accepts],
    ends: ['one and three', 'one and three'],
  },
  {
    name: 'one accepts an insertion while its author goes on',
    before: [inserts(ann, 'one ', 'and ')],
    one: [accepts],
    other: [inserts(ann, 'and ', 'also '), inserts(ann, 'an', 'X')],
    // What is typed within the accepted text is accepted with it.
    ends: ['one anXd +also +two three', 'one anXd two three'],
  },
  {
    name: 'one rejects an insertion while its author goes on',
    before: [inserts(ann, 'one ', 'and ')],
    one: [rejects],
    other: [inserts(ann, 'and ', 'also ')],
    ends: ['one +also +two three', 'one two three'],
  },
  {
    name: 'one rejects a deletion while its author extends it',
    before: [deletes(ann, 'two ')],
    one: [rejects],
    other: [deletes(ann, 'three')],
    ends: ['one two -three-', 'one two three'],
  },
  {
    name: 'one rejects an insertion while another types in it',
    before: [inserts(ann, 'one ', 'and ')],
    one: [rejects],
    other: [types('an', 'X')],
    ends: ['one Xtwo three', 'one Xtwo three'],
  },
  {
    name: 'one types where another suggests text, and that is rejected',
    one: [inserts(ann, 'one', ' and')],
    other: [types('one', '!')],
    ends: ['', 'one! two three'],
  },
  {
    name: 'two suggest to delete parts that overlap',
    one: [deletes(ann, 'one two')],
    other: [deletes(ben, 'two three')],
    ends: ['-one -two- three-', 'one two three'],
  },
  {
    name: 'one suggests to split a paragraph while another types in both parts',
    one: [inserts(ann, 'one', '\n')],
    other: [types('on', 'X'), types('thr', 'Y')],
    ends: ['onXe+/+ two thrYee', 'onXe two thrYee'],
  },
  {
    name: 'one accepts the deletion of a paragraph while another types in it',
    begin: ['one', 'two', 'three'],
    before: [deletes(ann, '\ntwo')],
    one: [accepts],
    other: [types('tw', 'X')],
    ends: ['', 'one/X/three'],
  },
  {
    name: 'one accepts to join paragraphs while another types at the end of the first',
    begin: ['one', 'two'],
    before: [deletes(ann, '\n')],
    one: [accepts],
    other: [types('one', '!')],
    ends: ['one!two', 'one!two'],
  },
]

describe.each([
  ['a', 'b'],
  ['b', 'a'],
])('by %s and %s', (first, second) => {
  test.each(cases)('$name', ({ begin: blocks = ['one two three'], before = [], one, other, ends: [all, settled] }) => {
    const start = begin(...blocks)
    for (const edit of before) start.change(({ body }) => edit(body))
    const docs = [open(first), open(second)] as const
    for (const doc of docs) doc.apply(start.snapshot())
    for (const edit of one) docs[0].change(({ body }) => edit(body))
    for (const edit of other) docs[1].change(({ body }) => edit(body))
    for (const doc of docs) for (const from of docs) doc.apply(from.snapshot())
    for (const { root } of docs) {
      if (all !== '') expect(shown(root.body)).toBe(all)
      expect(plain(root.body)).toBe(settled)
    }
  })
})

test('a suggestion is no part of the text until it is accepted', () => {
  const doc = begin('one two three')
  doc.change(({ body }) => {
    const by = suggest(body, ann)
    by.insert(3, ' and')
    by.delete(8, 4)
    by.mark(0, 3, 'strong')
    by.setBlocks(0, 0, { type: 'heading', attrs: { level: 1 } })
  })
  const { body } = doc.root
  expect(body.toJSON().content).toEqual([p('one two three')])
  expect(suggestions(body).toJSON().content).toEqual([
    {
      type: 'heading',
      attrs: { level: 1 },
      content: [
        { type: 'text', text: 'one', marks: [{ type: 'strong' }] },
        { type: 'text', text: ' and three' },
      ],
    },
  ])
  const accepted = suggestions(body).toJSON()
  doc.change((root) => suggestions(root.body).accept())
  expect(body.toJSON()).toEqual(accepted)
  expect(suggestions(body).all).toEqual([])
})

test('what one person changes at one place is one suggestion, and their own text is deleted for real', () => {
  const doc = begin('one two three')
  doc.change(({ body }) => void suggest(body, ann).delete(4, 3))
  for (const [i, letter] of [...'four'].entries()) doc.change(({ body }) => suggest(body, ann).insert(7 + i, letter))
  doc.change(({ body }) => void suggest(body, ann).delete(9, 2))
  doc.change(({ body }) => suggest(body, ann).insert(8, 'ew'))
  const [only, another] = suggestions(doc.root.body).all
  expect(another).toBeUndefined()
  expect(only).toMatchObject({
    by: 'Ann',
    parts: [
      { kind: 'deletion', text: 'two' },
      { kind: 'insertion', text: 'fewo' },
    ],
  })
  doc.change(({ body }) => void suggest(body, ben).delete(7, 4))
  expect(shown(doc.root.body)).toBe('one -two-+-fewo+- three')
})

test('a text that is set as it was keeps its suggestions, and any other has none of the suggested text', () => {
  const doc = begin('one two')
  doc.change(({ body }) => suggest(body, ann).insert(3, ' and\n'))
  const before = shown(doc.root.body)
  doc.change(({ body }) => body.set(body.toJSON()))
  expect(shown(doc.root.body)).toBe(before)
  doc.change(({ body }) => body.set({ content: [p('one two'), p('three')] }))
  expect(shown(doc.root.body)).toBe('one two/three')
  expect(doc.root.body.toJSON().content).toEqual([p('one two'), p('three')])
})

test('set() withdraws a suggested replacement whole, and keeps a suggested deletion', () => {
  const doc = begin('one two three')
  doc.change(({ body }) => {
    for (const edit of [deletes(ann, 'two'), inserts(ann, 'two', '2'), deletes(ben, 'one')]) edit(body)
  })
  expect(shown(doc.root.body)).toBe('-one- -two-+2+ three')
  doc.change(({ body }) => body.set({ content: [p('one two three!')] }))
  expect(shown(doc.root.body)).toBe('-one- two three!')
})

test('accepting and rejecting can be undone', () => {
  for (const settle of [accepts, rejects]) {
    const doc = begin('one two three')
    doc.change(({ body }) => void suggest(body, ann).delete(4, 3))
    doc.change(({ body }) => suggest(body, ann).insert(7, 'four'))
    const before = shown(doc.root.body)
    const undo = doc.undoManager()
    doc.change(({ body }) => settle(body))
    expect(shown(doc.root.body)).not.toBe(before)
    undo.undo()
    expect(shown(doc.root.body)).toBe(before)
  }
})

describe.each([
  ['a', 'b'],
  ['b', 'a'],
])('if %s accepts what %s rejects at the same time', (first, second) => {
  const formats: Edit = (body) => suggest(body, ann).mark(4, 7, 'strong')
  test.each([
    { name: 'an insertion', edit: inserts(ann, 'one ', 'and '), text: 'one and two three' },
    { name: 'a deletion', edit: deletes(ann, 'two '), text: 'one two three' },
    { name: 'formatting', edit: formats, text: 'one two three' },
  ])('undo by either of them leaves the text of $name', ({ edit, text }) => {
    for (const who of [0, 1] as const) {
      const start = begin('one two three')
      start.change(({ body }) => edit(body))
      const docs = [open(first), open(second)] as const
      for (const doc of docs) doc.apply(start.snapshot())
      const undos = docs.map((doc) => doc.undoManager())
      docs[0].change(({ body }) => accepts(body))
      docs[1].change(({ body }) => rejects(body))
      const meet = (): void => {
        for (const doc of docs) for (const from of docs) doc.apply(from.snapshot())
      }
      meet()
      undos[who]?.undo()
      meet()
      for (const { root } of docs) expect(units(root.body)).toBe(text)
    }
  })

  test('the text is formatted', () => {
    const start = begin('one two three')
    start.change(({ body }) => formats(body))
    const docs = [open(first), open(second)] as const
    for (const doc of docs) doc.apply(start.snapshot())
    docs[0].change(({ body }) => accepts(body))
    docs[1].change(({ body }) => rejects(body))
    for (const doc of docs) for (const from of docs) doc.apply(from.snapshot())
    for (const { root } of docs)
      expect(root.body.blocks()[0]?.runs[1]).toMatchObject({ text: 'two', marks: { strong: true } })
  })
})

test.each([
  ['a', 'b'],
  ['b', 'a'],
])('a suggested quote shows as it will be, with blocks of others beside it, replicas %s and %s', (one, other) => {
  const [doc, suggester] = [open(one), open(other)]
  doc.change(({ body }) => body.insert(0, '\n'))
  suggester.change(({ body }) => {
    const suggesting = suggest(body, ann)
    suggesting.insert(0, '\n')
    suggesting.wrap(0, 1, { type: 'blockquote' })
  })
  doc.apply(suggester.snapshot())
  const expected = suggestions(doc.root.body).toJSON()
  doc.change(({ body }) => accepts(body))
  expect(doc.root.body.toJSON()).toEqual(expected)
})
