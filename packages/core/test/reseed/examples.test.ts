import { describe, expect, test } from 'vitest'
import { fromMarkdown, toMarkdown } from '../../../prosemirror/src/markdown.ts'
import { SEED_REPLICA, unnamed } from '../../src/causality/reserved-actors.ts'
import { defineSchema, type Fields, graph, json, list, lww, richText, struct, text, tree } from '../../src/index.ts'
import { isSeeded } from '../../src/reseed/names.ts'
import type { MatchedWrite } from '../../src/rich/block-writer.ts'
import { shortName } from '../../src/types/new-ids.ts'
import { type Beginning, reseeded } from './support.ts'

const named = struct({ name: lww<string>() })
const schema = defineSchema({
  columns: list(struct({ name: lww<string>(), cards: list<string>() })),
  favourite: lww<string>(),
  pages: tree(named),
  plan: graph({ node: named }),
  notes: text(),
  body: richText(),
  data: json(),
})
type Root = Fields<typeof schema.fields>

test('the ids that seeds generate are recognised', () => {
  expect(isSeeded(`1.${shortName(unnamed(SEED_REPLICA))}`)).toBe(true)
})

describe('a list', () => {
  const board =
    (...names: string[]) =>
    (root: Root) => {
      for (const name of names) root.columns.create({ name })
    }
  const card = (index: number, name: string) => (root: Root) => void root.columns.get(index)?.cards.push(name)
  const rename = (root: Root) => root.columns.get(0)?.name.set('Backlog')
  const remove = (root: Root) => root.columns.delete(0)
  const move = (from: number, to: number) => (root: Root) => root.columns.move(from, to)

  test.each([
    ['another order', [board('Done', 'To do')], [card(0, 'x')], 'Done; To do x'],
    ['cards of others', [board('Ideas', 'To do'), card(1, 'x')], [card(0, 'x')], 'Ideas; To do x x'],
    ['a renamed column', [board('To do', 'Done', 'Later'), rename], [card(0, 'x')], 'Backlog x; Done; Later'],
    ['a missing column', [board('To do', 'Later')], [card(1, 'x')], 'To do; Done x; Later'],
    ['a move up by one', [board('To do', 'Done', 'Later')], [move(1, 0)], 'Done; To do; Later'],
    ['a move down by one', [board('Ideas', 'To do', 'Done')], [move(0, 1)], 'Ideas; Done; To do'],
    ['a deleted column', [board('Ideas', 'To do')], [remove], 'Ideas'],
    ['a deletion, and an unrelated column', [board('Ideas', 'Done'), rename], [remove], 'Backlog; Done'],
    ['a deletion, and a namesake that a person made', [board('Done'), board('To do')], [remove], 'Done; To do'],
    ['a document without that list', [(root: Root) => root.notes.set('x')], [card(0, 'x')], 'To do x; Done'],
  ] as const)('with %s', (_, stored, edits, expected) => {
    const { columns = [] } = reseeded(schema, stored, [board('To do', 'Done'), ...edits]).merged.toJSON()
    expect(columns.map(({ name, cards = [] }) => [name, ...cards].join(' ')).join('; ')).toBe(expected)
  })

  test.each(['To do', 'Done'])('a stored id finds the column %s', (name) => {
    const choose = (root: Root) => root.favourite.set(root.columns.idAt(name === 'Done' ? 1 : 0))
    const { root } = reseeded(schema, [board('Ideas', 'To do')], [board('To do', 'Done'), choose]).merged
    expect(root.columns.byId(root.favourite.value as string)?.name.value).toBe(name)
  })

  test('numbers are paired by position', () => {
    const size = (height: number) => (root: Root) => root.data.set(['size'], [10, height])
    const { merged } = reseeded(schema, [size(20)], [size(21), (root) => root.data.set(['size', 1], 5)])
    expect(merged.toJSON().data).toEqual({ size: [10, 5] })
  })
})

describe('nodes', () => {
  const pages =
    (...names: string[]) =>
    (root: Root) => {
      for (const name of names) root.pages.create({ name })
    }
  const child = (index: number) => (root: Root) =>
    void root.pages.create({ name: 'x' }, { parent: root.pages.children()[index]?.id })
  const remove = (root: Root) => void root.pages.delete(root.pages.children()[0]?.id as string)

  test.each([
    ['a child stays under its parent', [], child(0), 'Ideas; Work x'],
    ['a missing parent arrives with its child', [], child(1), 'Ideas; Work; Home x'],
    ['a deletion removes the same page', [], remove, 'Ideas'],
    ['a deletion spares what its author did not see', [child(1)], remove, 'Ideas; Work x'],
  ])('%s', (_, others, edit, expected) => {
    const { merged } = reseeded(schema, [pages('Ideas', 'Work'), ...others], [pages('Work', 'Home'), edit])
    const outline = merged.toJSON().pages?.map((page) => [page, ...page.children].map(({ name }) => name).join(' '))
    expect(outline?.join('; ')).toBe(expected)
  })

  test('a deletion removes the page to which the stored seed has given an id, but none that a person has created', () => {
    const named = (id: string) => (root: Root) => void root.pages.create({ name: 'Work' }, { id })
    const left = (...stored: Beginning<typeof schema.fields>) =>
      reseeded(schema, stored, [pages('Work'), remove])
        .merged.toJSON()
        .pages?.map(({ name }) => name) ?? []
    expect(left(named('work'))).toEqual([])
    expect(left(pages('Ideas'), named('work'))).toEqual(['Ideas', 'Work'])
  })

  test('an edit restores a deleted page instead of copying it', () => {
    const { merged, stored } = reseeded(schema, [pages('Work', 'Home'), remove], [pages('Home', 'Work'), child(1)])
    expect(merged.root.pages.deleted()).toEqual([])
    expect(merged.root.pages.children(stored.root.pages.deleted()[0]?.id).map(({ name }) => name.value)).toEqual(['x'])
  })

  test('an edge joins the same nodes', () => {
    const tasks =
      (...names: string[]) =>
      (root: Root) => {
        for (const name of names) root.plan.create({ name })
      }
    const connect = ({ plan }: Root) => void plan.connect(...(Object.keys(plan.toJSON().nodes) as [string, string]))
    const { nodes, edges } = reseeded(
      schema,
      [tasks('Buy', 'Cook')],
      [tasks('Cook', 'Eat'), connect],
    ).merged.root.plan.toJSON()
    const ends = Object.keys(edges).map((id) => id.split('/', 2).map((end) => nodes[end]?.name))
    expect([Object.keys(nodes).length, ends]).toEqual([3, [['Cook', 'Eat']]])
  })
})

test.each([
  ['Agenda\nNotes', 'Date\nAgenda\nNotes', 'Date\nAgenda: rent\nNotes', 'Agenda: rent\nNotes'],
  ['Agenda\nNotes', 'Date\nAgenda\nNotes', 'Date: May\nAgenda\nNotes', 'Date: May\nAgenda\nNotes'],
  ['Agenda\nNotes', 'Agenda\nGuests\nNotes', 'Agenda\nGuests: 3\nNotes', 'Agenda\nGuests: 3\nNotes'],
  ['New page', 'Untitled', 'Trip', 'Trip'],
  ['New page', 'Untitled', 'Untitled 2', 'Untitled 2'],
  ['Write your notes here', 'Type your notes here', 'Type your notes here!', 'Write your notes here!'],
])('a text: %j is stored, and %j became %j', (stored, own, edited, expected) => {
  const set = (content: string) => (root: Root) => root.notes.set(content)
  expect(reseeded(schema, [set(stored)], [set(own), set(edited)]).merged.toJSON().notes).toBe(expected)
})

const TABLE = '| a | b |\n|-|-|\n| 1 | 2 |'

test.each([
  ['a mark is added', 'Hi\n\nSome words', 'Some words', 'Some **words**', 'Hi\n\nSome **words**'],
  ['a mark is removed', '# *Hi*\n\nSome **words**', 'Some **words**', 'Some words', '# *Hi*\n\nSome words'],
  ['an item joins its list', '> Hi\n\n1. one', '1. one', '1. one\n2. two', '> Hi\n\n1. one\n2. two'],
  ['a missing list arrives', '# Hi', '# Hi\n\n- *one*', '# Hi\n\n- *one* more', '# Hi\n\n- *one* more'],
  ['a missing heading arrives', '- one', '# Hi\n\n- one', '# Hi there\n\n- one', '# Hi there\n\n- one'],
  ['a row joins its table', `- x\n\n${TABLE}`, TABLE, `${TABLE}\n| 3 | 4 |`, `- x\n\n${TABLE}\n| 3 | 4 |`],
  ['a missing row arrives', TABLE, `${TABLE}\n| 3 | 4 |`, `${TABLE}\n| 3 | 45 |`, `${TABLE}\n| 3 | 45 |`],
])('a rich text: %s', (_, stored, own, edited, expected) => {
  const set = (markdown: string) => (root: Root) => root.body.set(fromMarkdown(markdown))
  const { body } = reseeded(schema, [set(stored)], [set(own), set(edited)]).merged.root
  expect(toMarkdown(body.toJSON())).toBe(toMarkdown(fromMarkdown(expected)))
})

test('typing at the end of a rich text stays in its paragraph', () => {
  const seed = (name: string) => (root: Root) => root.favourite.set(name)
  // An editor writes the first key as a block of its own, which a tombstone closes.
  const start = ({ body }: Root) => {
    const block = { type: 'paragraph', inside: [], runs: [{ text: 'A' }] }
    body.replace(0, 1, [block], { match: { origins: [[]] } } as MatchedWrite)
  }
  const type = ({ body }: Root) => body.insert(body.length, ' note')
  const { merged } = reseeded(schema, [seed('a')], [seed('b'), start, type])
  expect(toMarkdown(merged.root.body.toJSON())).toBe('A note\n')
})
