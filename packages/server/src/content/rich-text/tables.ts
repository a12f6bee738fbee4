/** Matches the cells of two versions of a table. Cells match if both their rows and their columns match. */
import type { Pair } from '@joinery/core/internal/diff'
import { type Part, wordsIn } from './outline.ts'
import { byName, byPlace, inOrder, Pairs, type Sibling } from './siblings.ts'

type Cells = readonly Part[]
type Grid = readonly Cells[]

/** A table, a row or a column. */
interface Group extends Sibling {
  readonly cells: Cells
}

export function pairTables(a: readonly Part[], b: readonly Part[]): Pair[] {
  const groupOf = (table: Part): Group => ({ ...table, cells: table.children.flatMap(cellsOf) })
  return pairGroups(a.map(groupOf), b.map(groupOf)).all
}

export function pairCells(from: Part, to: Part): (readonly [Part, Part])[] {
  const [a, b] = [from.children.map(cellsOf), to.children.map(cellsOf)]
  const columns = isRegular(a) && isRegular(b) ? pairColumns(a, b) : undefined
  const rows = columns
    ? pairRows(
        a.map((row) => columns.map(([i]) => row[i] as Part)),
        b.map((row) => columns.map(([, k]) => row[k] as Part)),
      )
    : pairRows(a, b)
  return rows.flatMap(([i, k]) => {
    const [old, row] = [a[i] as Cells, b[k] as Cells]
    const cells = columns ?? (old.length === row.length ? byPlace(old, row) : new Pairs(old, row).complete().all)
    return cells.map(([x, y]) => [old[x] as Part, row[y] as Part] as const)
  })
}

const pairGroups = (a: readonly Group[], b: readonly Group[]): Pairs<Group> =>
  new Pairs(a, b).complete().inGaps((old, groups) => byPlace(old, groups, isContinued))

/** Whether each cell is unchanged, extended or truncated. Word matching misses such edits to numbers or short words. */
function isContinued({ cells: old }: Group, { cells }: Group): boolean {
  const fits = (one: Part, other: Part): boolean =>
    one.key === other.key || beginsWith(one, other) || beginsWith(other, one)
  return old.length === cells.length && cells.every((cell, i) => fits(old[i] as Part, cell))
}

const textOf = ({ lines }: Part): string => lines.flatMap(({ block }) => block.runs.map(({ text }) => text)).join('')
const beginsWith = (cell: Part, start: Part): boolean => textOf(start) !== '' && textOf(cell).startsWith(textOf(start))

const cellsOf = (row: Part): Cells => (row.children.length > 0 ? row.children : [row])
/** Whether all rows have the same length. With merged cells, a cell's index does not determine its column. */
const isRegular = (grid: Grid): boolean => grid.every((row) => row.length === grid[0]?.length)
const columnsOf = (grid: Grid): Grid => (grid[0] ?? []).map((_, x) => grid.map((row) => row[x] as Part))
const keyOf = (cells: Cells): string => cells.map(({ key }) => key).join()
const wordsOf = (cells: Cells): string[] => wordsIn(cells.flatMap(({ lines }) => lines))

function pairColumns(a: Grid, b: Grid): Pair[] {
  const [old, columns] = [a, b].map((grid) =>
    columnsOf(grid).map(
      (cells): Group => ({
        cells,
        kind: 'column',
        key: keyOf(cells),
        label: cells[0]?.label,
        clues: () => [`body ${keyOf(cells.slice(1))}`, ...wordsOf(cells)],
      }),
    ),
  ) as [Group[], Group[]]
  const { all } = pairGroups(old, columns)
  return all.length > 0 ? all : byPlace(old, columns)
}

function pairRows(a: Grid, b: Grid): Pair[] {
  const names = namingColumn(a, b)
  const [old, rows] = [a, b].map((grid) =>
    grid.map(
      (cells): Group => ({
        cells,
        kind: 'row',
        key: keyOf(cells),
        label: cells[names]?.label,
        clues: () => wordsOf(cells),
      }),
    ),
  ) as [Group[], Group[]]
  // Match the header rows even if their content differs.
  return pairGroups(old, rows).add([[0, 0]]).all
}

/** Picks the column that best identifies rows: no duplicates, most values unchanged. Returns -1 if none does. */
function namingColumn(a: Grid, b: Grid): number {
  if (!isRegular([...a, ...b])) return -1
  const [old, columns] = [columnsOf(a.slice(1)), columnsOf(b.slice(1))]
  const scores = old.map((cells, x) => {
    const now = columns[x] ?? []
    if (!areNames(cells) || !areNames(now)) return 0
    const pairs = byName<Part>(({ label }) => label)(cells, now)
    return pairs.length + inOrder(pairs).length / (pairs.length + 1)
  })
  return scores.reduce((best, score, x) => (score > (scores[best] ?? 0) ? x : best), -1)
}

/** Whether a column's values identify its rows. Row numbers do not, as they stay in place when rows are sorted. */
function areNames(cells: Cells): boolean {
  const labels = new Set(cells.flatMap(({ label }) => label ?? []))
  return labels.size === cells.length && !cells.every((cell, y) => wordsOf([cell]).join() === `${y + 1}`)
}
