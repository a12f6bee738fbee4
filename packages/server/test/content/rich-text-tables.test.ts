// Release test: many random histories.
/** A request and an editor both change the rows, columns and cells of a table. */
import type { Block, RichNode, RichText } from '@joinery/core'
import { toMarkdown } from '@joinery/prosemirror/markdown'
import { expect, test } from 'vitest'
import { type Edit, merged, random, SEEDS, STORIES, table } from './rich-text-stories.ts'

/** A column is named by its head and a row by its cell in the column `KEY`. Each other word says where it belongs. */
interface Grid {
  readonly rows: string[]
  readonly columns: string[]
  readonly words: Map<string, string[]>
}

const [HEAD, KEY] = ['head', 'key']
const copyOf = (grid: Grid): Grid => structuredClone(grid)
const wordsAt = ({ words }: Grid, row: string, column: string) =>
  row === HEAD ? [column] : column === KEY ? [row] : (words.get(`${row} ${column}`) ?? [])
const markdownOf = (grid: Grid) =>
  table(...grid.rows.map((row) => `|${grid.columns.map((x) => `${wordsAt(grid, row, x).join(' ')} `).join('|')}|`))

function model(seed: number) {
  const { below, pick } = random(seed)
  let count = 0
  const word = () => `${(1300 + 37 * count++).toString(26).replace(/\d/g, (d) => 'qrstuvwxyz'[+d]!)}n`
  const write = (grid: Grid, row: string, column: string) => {
    if (row === HEAD || column === KEY) return ''
    const [old, added] = [wordsAt(grid, row, column), word()]
    grid.words.set(`${row} ${column}`, [...old, added])
    return old.length > 0 ? ` ${added}` : added
  }
  const fill = (grid: Grid, rows: readonly string[], columns: readonly string[]) => {
    for (const row of rows) for (const column of columns) if (below(3) > 0) write(grid, row, column)
  }
  const insert = (names: string[], first: number) => {
    const at = first + below(names.length - first + 1)
    names.splice(at, 0, word())
    return at
  }
  const remove = (names: string[]) => {
    const at = below(names.length)
    return names.length > 3 && ![HEAD, KEY].includes(names[at]!) ? { at, name: names.splice(at, 1) } : undefined
  }
  const shuffle = (names: string[], first: number) => {
    for (let i = first; i < names.length; i += 1) names.push(...names.splice(first + below(names.length - first), 1))
  }
  const start: Grid = { rows: [HEAD], columns: [KEY], words: new Map() }
  for (const names of [start.rows, start.columns]) for (let i = 2 + below(3); i > 0; i -= 1) names.push(word())
  fill(start, start.rows, start.columns)

  /** A deletion and an insertion in one place would be a replacement. */
  const request = (before: Grid): Grid => {
    const grid = copyOf(before)
    const { rows, columns } = grid
    if (below(2) === 0) shuffle(rows, 1)
    if (below(2) === 0) shuffle(columns, 0)
    pick([() => fill(grid, [rows[insert(rows, 1)]!], columns), () => remove(rows), () => {}])()
    pick([() => fill(grid, rows, [columns[insert(columns, 0)]!]), () => remove(columns), () => {}])()
    for (let i = below(3); i > 0; i -= 1) write(grid, pick(rows), pick(columns))
    return grid
  }

  /** Changes the grid. Returns the same edit of a text in which the table begins with a block. */
  const edit = (grid: Grid, top: number): Edit => {
    const { rows, columns } = grid
    const [height, width] = [rows.length, columns.length]
    const replaceRows = (first: number, end: number, names: readonly string[]): Edit => {
      const now = copyOf(grid)
      const all = [...names]
      return (body) => body.replace(top + first * width, top + end * width, blocksOf(body.blocks()[top]!, now, all))
    }
    const addRow = () => {
      const y = insert(rows, 1)
      fill(grid, [rows[y]!], columns)
      return replaceRows(y, y, [rows[y]!])
    }
    const deleteRow = () => {
      const y = remove(rows)?.at
      return y === undefined ? addRow() : replaceRows(y, y + 1, [])
    }
    const addColumn = () => {
      fill(grid, rows, [columns[insert(columns, 0)]!])
      return replaceRows(0, height, rows)
    }
    const deleteColumn = () => (remove(columns) ? replaceRows(0, height, rows) : addColumn())
    const type = (): Edit => {
      const [y, x] = [below(height), below(width)]
      const text = write(grid, rows[y]!, columns[x]!)
      return (body) => body.insert(body.blocks()[top + y * width + x]!.to, text)
    }
    return pick([addRow, deleteRow, addColumn, deleteColumn, type, type])()
  }
  return { below, pick, start, request, edit }
}

/** An editor names the table, and leaves it to the text to recognize rows and cells. */
function blocksOf({ inside }: Block, grid: Grid, rows: readonly string[]): Block[] {
  return rows.flatMap((name) => {
    const row = { type: 'table_row', ref: {} }
    return grid.columns.map((column) => {
      const text = wordsAt(grid, name, column).join(' ')
      const cell = { type: name === HEAD ? 'table_header' : 'table_cell', ref: {} }
      return { type: 'paragraph', inside: [inside[0]!, row, cell], runs: text === '' ? [] : [{ text, marks: {} }] }
    })
  })
}

const textOf = ({ text, content = [] }: RichNode): string => text ?? content.map(textOf).join(' ')

function check(body: RichText, [base, ...sides]: readonly Grid[], message: string): void {
  const { content } = body.toJSON()
  const tables = content.filter(({ type }) => type === 'table')
  expect(tables, message).toHaveLength(1)
  const cells = tables[0]!.content!.map((row) => row.content!.map((cell) => textOf(cell).trim()))
  const columns = cells[0]!
  const rows = cells.map((row, y) => (y === 0 ? HEAD : row[columns.indexOf(KEY)]!))
  const kept = (key: 'rows' | 'columns') =>
    [...new Set(sides.flatMap((side) => side[key]))]
      .filter((name) => !base![key].includes(name) || sides.every((side) => side[key].includes(name)))
      .sort()
  expect([rows.toSorted(), columns.toSorted()], message).toEqual([kept('rows'), kept('columns')])
  for (const [key, names] of [['rows', rows] as const, ['columns', columns] as const]) {
    const sent = sides[0]![key]
    expect(
      names.filter((name) => sent.includes(name)),
      message,
    ).toEqual(sent.filter((name) => names.includes(name)))
  }
  const wordsIn = (text: string) => text.match(/key|[a-z]{3}n/g)?.sort() ?? []
  const wanted = (row: string, column: string) => [...new Set(sides.flatMap((side) => wordsAt(side, row, column)))]
  expect(
    cells.map((row) => row.map(wordsIn)),
    message,
  ).toEqual(rows.map((y) => columns.map((x) => wanted(y, x).sort())))
  const written = sides.flatMap((side) =>
    side.rows.flatMap((y) =>
      side.columns.flatMap((x) => wordsAt(side, y, x).filter((each) => !markdownOf(base!).includes(each))),
    ),
  )
  expect(wordsIn(`${body}`), message).toEqual(expect.arrayContaining(written))
}

test.each(STORIES)('every word stays in its row and column of one rectangular table: %j', (story) => {
  for (let seed = 1; seed <= SEEDS + 30; seed += 1) {
    const { below, pick, start, request, edit } = model(seed)
    const top = below(2)
    const textFor = (grid: Grid) => `${'Intro\n\n'.repeat(top)}${markdownOf(grid)}\n\nOutro`
    const base = request(start)
    const [sent, edited] = [request(base), copyOf(base)]
    const edits = Array.from({ length: 1 + below(3) }, () => edit(edited, top))
    const arriving = below(2) === 0 ? edits : (body: RichText) => edits.map((each) => each(body))
    const user = pick(['ann', 'zoe'])
    const body = merged(textFor(base), textFor(sent), arriving, { ...story, user, first: textFor(start) })
    const grids = [base, sent, edited]
    check(body, grids, [`seed ${seed}`, ...grids.map(markdownOf), toMarkdown(body.toJSON())].join('\n\n'))
  }
})
