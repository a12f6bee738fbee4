/** Builds the grid of rows and cells for each table from the stored order of its blocks. */
import { pushTo } from '../../lists.ts'
import type { Block, NodeHead, Wrapper } from '../blocks.ts'

export const ROWS = 0
export const COLUMNS = 1
export type Axis = typeof ROWS | typeof COLUMNS
export type ByAxis<T> = readonly [rows: T, columns: T]

export const readAxis = (value: unknown): Axis | undefined => (value === ROWS || value === COLUMNS ? value : undefined)

export const byAxis = <T>(make: (axis: Axis) => T): ByAxis<T> => [make(ROWS), make(COLUMNS)]

/** The maximum ratio of grid positions to cells. Sparser tables are displayed without rearranging. */
export const PLACES_MAX = 200

export interface Area {
  readonly start: ByAxis<number>
  readonly span: ByAxis<number>
}

export interface Cell extends Area {
  readonly wrapper: Wrapper
  readonly blocks: readonly Block[]
}

export interface Row {
  readonly wrapper: Wrapper
  readonly cells: readonly Cell[]
}

/** Consecutive blocks that belong to one table. */
export interface Table {
  /** The enclosing containers, followed by the table itself. */
  readonly path: readonly Wrapper[]
  readonly first: number
  readonly blocks: readonly Block[]
}

export interface Grid {
  readonly id: string
  /** The rows in which at least one cell starts. */
  readonly rows: readonly Row[]
  readonly cells: readonly Cell[]
  readonly size: ByAxis<number>
  /** Whether each grid position has exactly one cell, and the blocks of each row and cell are contiguous. */
  readonly isWhole: boolean
}

export const isTable = ({ type }: Wrapper): boolean => type === 'table'
const isRow = ({ type }: NodeHead): boolean => /row$/i.test(type)

/** Whether a block represents a row that is fully covered by merged cells from the rows above. */
export const isCoveredRow = (block: Block): boolean => block.runs.length === 0 && isRow(block)

/** Returns the table cells that enclose a block, outermost first. */
export const cellsAround = ({ inside }: Pick<Block, 'inside'>): Wrapper[] =>
  inside.flatMap((wrapper, depth) => (isTable(wrapper) && inside[depth + 2]) || [])

/** Returns the outermost tables whose nesting depth is at least `depth`. */
export function tablesIn(blocks: readonly Block[], depth = 0): Table[] {
  const tables: Table[] = []
  for (let first = 0, end = 1; first < blocks.length; first = end++) {
    const { inside } = blocks[first] as Block
    const at = inside.findIndex((wrapper, i) => i >= depth && isTable(wrapper))
    if (at < 0) continue
    while (end < blocks.length && blocks[end]?.inside[at]?.ref === inside[at]?.ref) end += 1
    tables.push({ path: inside.slice(0, at + 1), first, blocks: blocks.slice(first, end) })
  }
  return tables
}

/** Returns the grids of all tables, including nested ones. */
export const gridsIn = (blocks: readonly Block[], depth = 0): Grid[] =>
  tablesIn(blocks, depth).flatMap((table) => [gridOf(table) ?? [], gridsIn(table.blocks, table.path.length)].flat())

export const spanOf = ({ attrs }: Wrapper): ByAxis<number> =>
  byAxis((axis) => Math.max(1, Math.floor(Number(attrs?.[axis === ROWS ? 'rowspan' : 'colspan'])) || 1))

/** Packs a row and a column index into one number. */
export const placeOf = (row: number, column: number): number => column * 2 ** 20 + row

export function placesIn({ start: [top, left], span: [height, width] }: Area): number[] {
  const places: number[] = []
  for (let i = 0; i < height * width; i += 1) places.push(placeOf(top + (i % height), left + Math.floor(i / height)))
  return places
}

function childrenAt(blocks: readonly Block[], depth: number): Pick<Cell, 'wrapper' | 'blocks'>[] {
  const groups = new Map<unknown, Block[]>()
  for (const block of blocks) pushTo(groups, block.inside[depth]?.ref ?? block, block)
  return Array.from(groups.values(), (group) => ({ wrapper: group[0]?.inside[depth] as Wrapper, blocks: group }))
}

/** Returns a table's grid, or undefined if it contains anything but rows of cells or has excessive spans. */
export function gridOf({ path, blocks }: Table): Grid | undefined {
  const depth = path.length
  const inCells = blocks.filter((block) => block.inside.length > depth || !isCoveredRow(block))
  if (inCells.some(({ inside }) => !inside[depth + 1] || !isRow(inside[depth] as Wrapper))) return undefined
  const stored = childrenAt(blocks, depth).map((row) => ({
    ...row,
    cells: !row.wrapper ? [] : childrenAt(row.blocks, depth + 1),
  }))
  const spans = stored.flatMap((row) => row.cells.map(({ wrapper }) => spanOf(wrapper)))
  const area = spans.reduce((sum, [height, width]) => sum + height * width, 0)
  if (area > spans.length * PLACES_MAX) return undefined
  const taken = new Set<number>()
  const rows = stored.map(({ wrapper, cells }, top): Row => {
    let left = 0
    const placed = cells.map((each) => {
      while (taken.has(placeOf(top, left))) left += 1
      const cell: Cell = { wrapper: each.wrapper, blocks: each.blocks, start: [top, left], span: spanOf(each.wrapper) }
      for (const place of placesIn(cell)) taken.add(place)
      return cell
    })
    return { wrapper, cells: placed }
  })
  const cells = rows.flatMap((row) => row.cells)
  const size = byAxis((axis) => cells.reduce((end, { start, span }) => Math.max(end, start[axis] + span[axis]), 0))
  const isFilled = size[ROWS] === rows.length && area === taken.size && area === size[ROWS] * size[COLUMNS]
  const isWhole = isFilled && cells.flatMap((cell) => cell.blocks).every((block, i) => block === inCells[i])
  return { id: `${path.at(-1)?.ref}`, rows: rows.filter((row) => row.cells.length > 0), cells, size, isWhole }
}
