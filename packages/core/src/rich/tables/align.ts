/** Reorders rows and columns before `set()` diffs blocks, so that a moved column does not look like text edits. */

import { isReproducible } from '../../kernel/reproducible.ts'
import { pushTo } from '../../lists.ts'
import { type Block, MARKER, unitsOf } from '../blocks.ts'
import { editTables } from './edit.ts'
import { type Axis, byAxis, type Cell, COLUMNS, type Grid, gridOf, ROWS, type Table, tablesIn } from './grid.ts'
import { writeArranged } from './settle.ts'
import type { StoredBlocks } from './view.ts'

type Pair = readonly [present: Cell, wanted: Cell]

/** Reorders rows and columns to match the wanted blocks. Must be called after `settleTables`. */
export function alignTables(text: StoredBlocks, wanted: readonly Block[]): void {
  const targets = tablesIn(wanted).map((table) => uniqueCells(gridOf(table)))
  if (targets.length === 0 || isReproducible(text.parts.text)) return
  const present = text.blocks().map((block, source) => ({ ...block, source }))
  const aligned: Block[] = [...present]
  const tables = tablesIn(present)
  for (const [n, table] of tables.entries()) {
    const candidates = tables.length === targets.length ? targets.slice(n, n + 1) : targets
    for (const [i, block] of alignedBlocks(table, candidates).entries()) aligned[table.first + i] = block
  }
  const isMoved = (_: Block, i: number): boolean => aligned[i] !== present[i]
  if (present.some(isMoved))
    editTables(text, present.filter(isMoved), aligned.filter(isMoved), () => writeArranged(text, aligned))
}

/** Indexes cells by their text. Empty or duplicate texts map to undefined. */
function uniqueCells(grid: Grid | undefined): Map<string, Cell | undefined> {
  const found = new Map<string, Cell | undefined>([['', undefined]])
  for (const cell of grid?.cells ?? []) {
    const units = cell.blocks.map(unitsOf).join(MARKER)
    found.set(units, found.has(units) ? undefined : cell)
  }
  return found
}

/** Reorders a table to match the candidate with the most cells in common, unless that would split a merged cell. */
function alignedBlocks(table: Table, candidates: readonly ReadonlyMap<string, Cell | undefined>[]): readonly Block[] {
  const grid = gridOf(table)
  if (!grid?.isWhole || grid.rows.length < grid.size[ROWS]) return table.blocks
  const own = [...uniqueCells(grid)]
  const pairs = longest(
    candidates.map((cells) =>
      own.map(([units, cell]) => [cell, cells.get(units)] as const).filter((pair): pair is Pair => pair.every(Boolean)),
    ),
  )
  const ranks = byAxis((axis) => lineRanks(pairs, axis, grid.size[axis]))
  const rank = ({ start }: Cell, axis: Axis, offset = 0): number => ranks[axis].get(start[axis] + offset) as number
  const isTorn = (cell: Cell, axis: Axis): boolean =>
    Array.from({ length: cell.span[axis] }).some((_, i) => rank(cell, axis, i) !== rank(cell, axis) + i)
  if (grid.cells.some((cell) => isTorn(cell, ROWS) || isTorn(cell, COLUMNS))) return table.blocks
  return grid.cells
    .toSorted((a, b) => rank(a, ROWS) - rank(b, ROWS) || rank(a, COLUMNS) - rank(b, COLUMNS))
    .flatMap(({ blocks }) => blocks)
}

const longest = <T>(lists: readonly T[][]): T[] => lists.reduce((a, b) => (b.length > a.length ? b : a), [])

/** Maps rows or columns to new indices, by majority vote of their cells. Unmatched ones follow their predecessor. */
function lineRanks(pairs: readonly Pair[], axis: Axis, count: number): Map<number, number> {
  const votes = new Map<number, number[]>()
  for (const [present, wanted] of pairs) pushTo(votes, present.start[axis], wanted.start[axis])
  let target = -1
  const lines = Array.from({ length: count }, (_, line) => {
    target = majority(votes.get(line) ?? []) ?? target
    return { line, target }
  })
  return new Map(lines.sort((a, b) => a.target - b.target).map(({ line }, rank) => [line, rank]))
}

function majority(votes: readonly number[]): number | undefined {
  const median = votes.toSorted((a, b) => a - b)[votes.length >> 1]
  return 2 * votes.filter((vote) => vote === median).length > votes.length ? median : undefined
}
