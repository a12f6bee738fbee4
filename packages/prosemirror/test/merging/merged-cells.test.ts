// Release test: its pairs of edits are slow.
/** Every pair of concurrent edits at a merged cell, "M", in the middle of a table. */
import * as tables from '@tiptap/pm/tables'
import type { Node } from 'prosemirror-model'
import { type Command, EditorState } from 'prosemirror-state'
import { describe, expect, test } from 'vitest'
import { p, table } from '../tiptap/editors.ts'
import { at, change, type Edit, merge, merged, ORDERS, open, outline, stored } from './edits.ts'

/** `addRow` can omit cells beside a merged one, which the plugin of prosemirror-tables then adds. */
const addRow: Command = (state, dispatch) =>
  tables.addRowAfter(state, (tr) => {
    for (const step of tables.fixTables(EditorState.create({ doc: tr.doc }))?.steps ?? []) tr.step(step)
    dispatch?.(tr)
  })

const edits = {
  split: at('M', tables.splitCell),
  'split and fill': at('M', tables.splitCell, '1'),
  'merge further': merge('M', 'k'),
  'delete first row': at('e', tables.deleteRow),
  'delete second row': at('i', tables.deleteRow),
  'delete first column': at('b', tables.deleteColumn),
  'delete second column': at('c', tables.deleteColumn),
  'add row': at('e', addRow, '2'),
  'add column': at('b', tables.addColumnAfter, '3'),
} satisfies Record<string, Edit>
type Name = keyof typeof edits
const NAMES = Object.keys(edits) as Name[]

/** The rows of each table, with spaces in the places that "M" covers. */
const SHAPES = {
  tall: ['abcd', 'eMgh', 'i kl', 'mnoq'],
  wide: ['abcd', 'eM h', 'ijkl', 'mnoq'],
  square: ['abcd', 'eM h', 'i  k', 'mnoq'],
}

async function play(rows: readonly string[], one: Name, other: Name, names: string): Promise<Node> {
  const cells = rows.map((row) => Array.from(row, (letter) => letter.trim()))
  const [a, b] = await open([table(...cells), p('>')], names)
  const { map } = tables.TableMap.get(a.state.doc.child(0))
  const [first, last] = [rows.join('').indexOf('M'), rows.join('').lastIndexOf(' ')].map((i) => 1 + (map[i] as number))
  change((tr) => tr.setSelection(tables.CellSelection.create(tr.doc, first as number, last)))(a)
  a.run(tables.mergeCells)
  await merged(a, b)
  edits[one](a)
  edits[other](b)
  const doc = await merged(a, b)
  expect(outline(stored(a))).toBe(outline(doc))
  return doc.child(0)
}

/** The letters whose cell does not lie beside the first letter of their row, and below that of their column. */
function misplaced(rows: readonly string[], shown: Node): string[] {
  const map = tables.TableMap.get(shown)
  const areas = new Map(
    map.map.flatMap((at) => Array.from(shown.nodeAt(at)?.textContent ?? '', (l) => [l, map.findCell(at)])),
  )
  return rows.flatMap((row) =>
    [...row].filter((letter, column) => {
      const [area, left, top] = [letter, row[0], rows[0]?.[column]].map((each) => areas.get(each ?? ''))
      if (!area || letter === 'M') return false
      const isInRow = !left || (area.top <= left.top && left.top < area.bottom)
      return !isInRow || (top && !(area.left <= top.left && top.left < area.right))
    }),
  )
}

describe.each(Object.entries(SHAPES))('a %s cell', (_, rows) => {
  // A split takes the text of a further merge into the first cell, as it does without concurrency.
  const pairs = NAMES.flatMap((one, i) => NAMES.slice(i).map((other): [Name, Name] => [one, other])).filter(
    ([one, other]) => !one.startsWith('split') || other !== 'merge further',
  )

  test.each(pairs)('%s beside %s keeps text in its row and column', async (one, other) => {
    for (const names of ORDERS) {
      const shown = await play(rows, one, other, names)
      const columns = 4 + [one, other].filter((name) => name === 'add column').length
      expect(misplaced(rows, shown), outline(shown)).toEqual([])
      expect(tables.TableMap.get(shown).width, outline(shown)).toBeLessThanOrEqual(columns)
      expect(outline(shown.lastChild as Node).replace(/\|+/g, '|'), outline(shown)).toMatch(/^m(\|n)?(\|o)?\|q$/)
    }
  })
})

test.each<[keyof typeof SHAPES, Name, Name, string]>([
  ['tall', 'split', 'delete first row', 'a|b|c|d / i|M|k|l / m|n|o|q'],
  ['square', 'split', 'delete first row', 'a|b|c|d / i|M||k / m|n|o|q'],
  ['wide', 'split', 'delete first column', 'a|c|d / e|M|h / i|k|l / m|o|q'],
])('a %s cell: %s beside %s', async (shape, one, other, expected) => {
  for (const names of ORDERS) expect(outline(await play(SHAPES[shape], one, other, names))).toBe(expected)
})
