// Release test: takes several seconds.
import { arrangedView } from '@joinery/core/internal'
import { suggestions } from '@joinery/core/suggestions'
import {
  addColumnAfter,
  addColumnBefore,
  addRowAfter,
  deleteCellSelection,
  deleteColumn,
  deleteRow,
  deleteTable,
  moveTableColumn,
  moveTableRow,
} from '@tiptap/pm/tables'
import { splitBlock } from 'prosemirror-commands'
import { describe, expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { setContent } from '../editor.ts'
import { behind, table } from '../tiptap/editors.ts'
import { at, type Edit, fill, inCells, merge, merged, ORDERS, open, outline, schema, stored, typing } from './edits.ts'

const start = [table(['a', 'b', 'c'], ['d', 'e', 'f'])]
const edits = {
  column: at('a', addColumnAfter, '12'),
  'first column': at('a', addColumnBefore, '12'),
  'empty column': at('a', addColumnAfter),
  row: at('a', addRowAfter, 'xyz'),
  'empty row': at('a', addRowAfter),
  'delete column': at('a', deleteColumn),
  'delete row': at('d', deleteRow),
  'delete table': at('d', deleteTable),
  'move column': at('a', moveTableColumn({ from: 0, to: 2 })),
  'move row': at('a', moveTableRow({ from: 0, to: 1 })),
  'merge down': merge('a', 'd'),
  'merge right': merge('a', 'b'),
  'merge others': merge('b', 'c'),
  clear: inCells('a', 'e', deleteCellSelection),
  'clear all': inCells('a', 'f', deleteCellSelection),
  'typing in the middle': typing('e', '!'),
  paragraph: at('a', splitBlock, 'x'),
  'lower paragraph': at('d', splitBlock, 'x'),
  typing: typing('d', '!'),
} satisfies Record<string, Edit>
type Name = keyof typeof edits

describe.each(ORDERS)('replicas %s', (names) => {
  test.each<[Name, Name, string]>([
    ['clear', 'typing in the middle', '||c / |!|f'],
    ['clear all', 'typing', '|| / !||'],
    ['clear', 'column', '|1||c / |2||f'],
    ['clear', 'clear all', '|| / ||'],
    ['column', 'row', 'a|1|b|c / x||y|z / d|2|e|f'],
    ['column', 'typing', 'a|1|b|c / d!|2|e|f'],
    ['delete column', 'empty row', 'b|c / | / e|f'],
    ['delete column', 'typing', '|b|c / !|e|f'],
    ['delete row', 'empty column', 'a||b|c'],
    ['delete row', 'typing', 'a|b|c / !||'],
    ['delete table', 'empty row', ''],
    ['move column', 'paragraph', 'b|c|a,x / e|f|d'],
    ['move column', 'lower paragraph', 'b|c|a / e|f|d,x'],
    ['move row', 'paragraph', 'd|e|f / a,x|b|c'],
    ['move row', 'lower paragraph', 'd,x|e|f / a|b|c'],
    ['move column', 'typing', 'b|c|a / e|f|d!'],
    ['move column', 'row', 'b|c|a / y|z|x / e|f|d'],
    ['move column', 'move row', 'e|f|d / b|c|a'],
    ['move row', 'move column', 'e|f|d / b|c|a'],
    ['move row', 'column', 'd|2|e|f / a|1|b|c'],
    ['merge down', 'empty row', 'a,d:3x1|b|c / | / e|f'],
    ['merge down', 'row', 'a,d|b|c / x|y|z / |e|f'],
    ['merge right', 'empty column', 'a,b:1x3|c / d||e|f'],
    ['merge right', 'delete column', 'b|c / e|f'],
    ['merge right', 'merge others', 'a,b,c:1x3 / d|e|f'],
  ])('%s beside %s', async (one, other, expected) => {
    const [a, b] = await open(start, names)
    edits[one](a)
    edits[other](b)
    expect([await merged(a, b), stored(a)].map(outline)).toEqual([expected, expected])
    // Both store the table as it shows. Text in a deleted cell then gets two markers, and so an empty paragraph.
    for (const { doc } of [a, b]) setContent(doc, doc.root.body.toJSON().content)
    expect(outline(await merged(a, b)).replace(/,!/, '!')).toBe(expected)
  })
})

test.each(['a', 'b'])('text that arrives behind "%s" in a deleted first row can be deleted', async (word) => {
  const [a, b] = await open(start)
  at('a', deleteRow)(a)
  typing(word, '!')(b)
  await merged(a, b)
  a.select(behind(a, '!') - 1, behind(a, '!')).type('')
  expect(outline(await merged(a, b))).toBe('|| / d|e|f')
})

test('two people who write in a missing cell share it', async () => {
  const [a, b] = await open(start)
  edits.column(a)
  edits.row(b)
  await merged(a, b)
  fill('?')(a)
  fill('?')(b)
  expect(outline(await merged(a, b))).toBe('a|1|b|c / x|?,?|y|z / d|2|e|f')
})

test.each<[Name, Name, string]>([
  ['empty column', 'empty row', 'a|b|c / || / d|e|f'],
  ['empty row', 'empty column', 'a||b|c / d||e|f'],
  ['move column', 'row', 'a|b|c / z|x|y / d|e|f'],
  ['delete row', 'empty column', 'a||b|c / d||e|f'],
])('undo of %s after another person’s %s', async (one, other, expected) => {
  const [a, b] = await open(start)
  const steps = a.doc.undoManager()
  edits[one](a)
  await merged(a, b)
  edits[other](b)
  await merged(a, b)
  steps.undo()
  expect(outline(await merged(a, b))).toBe(expected)
})

test.each<[Name, Name, string, string]>([
  ['column', 'typing', 'a|1|b|c / d!|2|e|f', 'a|b|c / d!|e|f'],
  ['first column', 'row', '1|a|b|c / |x|y|z / 2|d|e|f', 'a|b|c / x|y|z / d|e|f'],
  ['row', 'empty column', 'a||b|c / x||y|z / d||e|f', 'a||b|c / d||e|f'],
  ['row', 'move column', 'b|c|a / y|z|x / e|f|d', 'b|c|a / e|f|d'],
  ['delete column', 'empty row', 'b|c / | / e|f', 'a|b|c / || / d|e|f'],
  ['delete column', 'typing', '|b|c / !|e|f', 'a|b|c / d!|e|f'],
  ['delete row', 'move column', 'b|c|a', 'b|c|a / e|f|d'],
])('suggested %s beside %s', async (one, other, accepted, rejected) => {
  const [a, b] = await open(start)
  a.run(toggleSuggesting)
  edits[one](a)
  edits[other](b)
  await merged(a, b)
  typing('c', '?')(b)
  await merged(a, b)
  expect(suggestions(b.doc.root.body).all).toHaveLength(1)
  const previews = [schema.nodeFromJSON(suggestions(b.doc.root.body).toJSON()), stored(b)]
  a.doc.change(({ body }) => suggestions(body).accept())
  b.doc.change(({ body }) => suggestions(body).reject())
  const expected = [accepted, rejected].map((each) => each.replace('c', 'c?'))
  expect([a.state.doc, b.state.doc].map(outline)).toEqual(expected)
  expect(previews.map(outline)).toEqual(expected)
})

test.each<Name>(['move row', 'move column', 'merge down', 'merge right'])('suggested %s', async (name) => {
  const [a, b] = await open(start)
  a.run(toggleSuggesting)
  edits[name](a)
  const expected = [a.state.doc, b.state.doc].map(outline)
  await merged(a, b)
  a.doc.change(({ body }) => suggestions(body).accept())
  b.doc.change(({ body }) => suggestions(body).reject())
  expect([a.state.doc, b.state.doc].map(outline)).toEqual(expected)
})

test('a row that moves down keeps a concurrent paragraph behind its text', async () => {
  const [a, b] = await open([table(['a', 'b'], ['c', 'd'], ['e', 'f'])])
  at('a', moveTableRow({ from: 0, to: 2 }))(a)
  edits.paragraph(b)
  expect(outline(await merged(a, b))).toBe('c|d / e|f / a,x|b')
})

test('a key that arrives in an arranged table renews only its block', async () => {
  const [a, b] = await open(start)
  edits.column(a)
  edits.row(b)
  a.doc.apply(b.doc.snapshot())
  const before = arrangedView(a.doc.root.body).versions
  edits.typing(b)
  expect(outline(await merged(a, b))).toBe('a|1|b|c / x||y|z / d!|2|e|f')
  expect(arrangedView(a.doc.root.body).versions.filter((each) => !before.includes(each))).toHaveLength(1)
})
