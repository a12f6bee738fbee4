// Release test: many random histories.
/** Random tables whose text is edited as Markdown or HTML keep everything that these formats do not show. */
import { Doc, type JsonValue, type RichNode, type Struct, specOf } from '@joinery/core'
import { describe, expect, test } from 'vitest'
import type { Format } from '../../src/api/rich-text-formats.ts'
import { readRichText, writeRichText } from '../../src/content/rich-text/converters.ts'
import { actor, random, SEEDS } from './rich-text-stories.ts'

interface Cell extends Pick<RichNode, 'type' | 'attrs'> {
  /** The text of each paragraph. */
  readonly texts: readonly string[]
}

type Table = readonly (readonly Cell[])[]
type Random = ReturnType<typeof random>

const paragraph = (text: string): RichNode => ({
  type: 'paragraph',
  ...(text !== '' && { content: [{ type: 'text', text }] }),
})

const tableNode = (table: Table): RichNode => ({
  type: 'table',
  attrs: { layout: 'fixed' },
  content: table.map((cells, y) => ({
    type: 'tableRow',
    attrs: { height: 20 + y },
    content: cells.map(({ texts, ...head }) => ({ ...head, content: texts.map(paragraph) })),
  })),
})

function textOf(tables: readonly Table[]) {
  const doc = new Doc({ actor: actor('app'), incarnation: 'one' })
  const stored = doc.field('body', specOf<Struct>('struct'))
  const write = (format: Format, value: JsonValue) =>
    doc.change(() => writeRichText(stored, stored, { [format]: value, names: 'tiptap' }))
  write('prosemirror', { type: 'doc', content: tables.map(tableNode) } as JsonValue)
  return { write, read: (format: Format) => readRichText(stored, format) }
}

function expectExactEdit(before: readonly Table[], after: readonly Table[], format: Format): void {
  const [text, wanted] = [textOf(before), textOf(after)]
  const story = `${text.read(format)}\nbecomes\n\n${wanted.read(format)}`
  text.write(format, wanted.read(format))
  expect(text.read('prosemirror'), story).toEqual(wanted.read('prosemirror'))
}

const TEXTS = ['', '', '', 'a1', 'a1', 'a1x', 'b1', '10', 'a1 b1']

function randomCell({ below, pick }: Random): Cell {
  const attrs = { ...(below(2) === 0 && { colwidth: [50 + below(200)] }), background: `#${100 + below(900)}` }
  const texts = Array.from({ length: pick([1, 1, 1, 1, 2]) }, () => pick(TEXTS))
  return { type: pick(['tableCell', 'tableHeader']), attrs, texts: texts.join('') === '' ? [''] : texts }
}

/** Some cells span two columns. */
function randomRow(source: Random, width: number, isMerged: boolean): Cell[] {
  if (width === 0) return []
  const cell = randomCell(source)
  return isMerged && width > 1 && source.below(3) === 0
    ? [{ ...cell, attrs: { background: 'red', colspan: 2 } }, ...randomRow(source, width - 2, isMerged)]
    : [cell, ...randomRow(source, width - 1, isMerged)]
}

function randomTable(source: Random): Table {
  const [width, isMerged] = [1 + source.below(3), source.below(4) === 0]
  return Array.from({ length: 1 + source.below(4) }, () => randomRow(source, width, isMerged))
}

/** The formats do not show where paragraphs end, so a cell with several only gets a word continued. */
function edited(cell: Cell, { pick }: Random): Cell {
  const { texts } = cell
  if (texts.length === 1) return { ...cell, texts: [pick([...TEXTS, `${texts[0]}x`])] }
  const at = texts.findIndex((text) => text !== '')
  return { ...cell, texts: texts.with(at, `${texts[at]}y`) }
}

const withCells = (tables: readonly Table[], change: (cell: Cell) => Cell): Table[] =>
  tables.map((table) => table.map((row) => row.map(change)))

describe.each(['markdown', 'html'] as const)('in %s', (format) => {
  const row = (type: string, ...texts: string[]): Cell[] => texts.map((text) => ({ type, texts: [text] }))

  test.each([
    ['a1x', 'b1'],
    ['a1x', 'b1x'],
    ['other', 'words'],
  ])('headers below empty cells stay headers when they become %s and %s', (...texts) => {
    const tableWith = (...heads: string[]) => [row('tableCell', '', ''), row('tableHeader', ...heads)]
    expectExactEdit([tableWith('a1', 'b1')], [tableWith(...texts)], format)
  })

  test('continuing a short word keeps the empty paragraphs of its row and column', () => {
    const blank = { type: 'tableCell', texts: ['', ''] }
    const tableWith = (text: string) => [
      [blank, blank],
      [...row('tableHeader', text), blank],
    ]
    expectExactEdit([tableWith('a1')], [tableWith('a1x')], format)
  })

  test.each(Array.from({ length: SEEDS }, (_, i) => i + 1))('editing a cell changes only its text, seed %i', (seed) => {
    const source = random(seed)
    for (let round = 0; round < 20; round += 1) {
      const tables = Array.from({ length: 1 + source.below(2) }, () => randomTable(source))
      const target = source.pick(tables.flat(2))
      const after = withCells(tables, (cell) => (cell === target ? edited(cell, source) : cell))
      expectExactEdit(tables, after, format)
    }
  })
})
