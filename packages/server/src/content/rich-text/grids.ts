/** Three-way merging of table rows and columns. Rows and cells are identified by their wrappers' `ref`. */
import type { Wrapper } from '@joinery/core'
import { CELL, kindOfWrapper, ROW, TABLE } from './block-kinds.ts'
import type { FlatText } from './flat-text.ts'

type Path = readonly Wrapper[]

/** The cells of each row. */
export type Grid = Map<unknown, Map<unknown, Wrapper>>

/** The three sides of a merge: what the client read, what it sent, and what the document has now. */
export type Sides<T> = readonly [base: T, sent: T, current: T]

export interface Layout {
  readonly rows: readonly unknown[]
  columnsIn(row: unknown): readonly unknown[]
  /** Returns a cell's column. With `isSent`, the sent table wins if it disagrees with the current one. */
  columnOf(cell: unknown, isSent: boolean): unknown
}

export interface Place {
  /** The index of the table in the path. */
  readonly depth: number
  readonly table: unknown
  readonly row: unknown
  readonly cell: Wrapper
}

/** Returns a block's table, row and cell, for the outermost enclosing table. */
export function placeOf(path: Path): Place | undefined {
  const depth = path.findIndex((wrapper) => kindOfWrapper(wrapper) === TABLE)
  const [table, row, cell] = depth < 0 ? [] : path.slice(depth)
  if (!table || !row || !cell || kindOfWrapper(row) !== ROW || kindOfWrapper(cell) !== CELL) return undefined
  return { depth, table: table.ref, row: row.ref, cell }
}

/** Builds the grid of each table from the wrapper paths of all blocks. */
export function gridsOf(paths: readonly Path[]): Map<unknown, Grid> {
  const grids = new Map<unknown, Grid>()
  for (const { table, row, cell } of paths.flatMap((path) => placeOf(path) ?? [])) {
    const grid: Grid = grids.get(table) ?? new Map()
    grids.set(table, grid.set(row, (grid.get(row) ?? new Map()).set(cell.ref, cell)))
  }
  return grids
}

export const gridsIn = ({ lines }: FlatText): Map<unknown, Grid> => gridsOf(lines.map(({ block }) => block.inside))

const cellsIn = (grid: Grid, row: unknown): unknown[] => [...(grid.get(row)?.keys() ?? [])]
const rowsOf = (grid: Grid): unknown[][] => Array.from(grid.keys(), (row) => cellsIn(grid, row))
const isSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((item, i) => item === b[i])

export const isSameGrid = (a: Grid, b: Grid): boolean => isSame(rowsOf(a).flat(), rowsOf(b).flat())

/** Merges three grids into one layout. If any is not rectangular, each row is merged separately. */
export function layoutOf(grids: Sides<Grid>): Layout {
  const [base, sent, current] = grids
  const rows = mergeOrder([[...base.keys()], [...sent.keys()], [...current.keys()]])
  if (!grids.every(isRectangle)) {
    return {
      rows,
      columnsIn: (row) => mergeOrder([cellsIn(base, row), cellsIn(sent, row), cellsIn(current, row)]),
      columnOf: (cell) => cell,
    }
  }
  const [was = []] = rowsOf(base)
  const before = new Map(columnsOfCells(base, was))
  const [wanted, now] = [columnsOf(sent, base, before), columnsOf(current, base, before)]
  const asSent = new Map(columnsOfCells(sent, wanted))
  const changed = [...asSent, ...columnsOfCells(current, now)]
  const after = new Map(changed.filter(([cell, column]) => column !== before.get(cell)))
  const columns = mergeOrder([was, wanted, now])
  const columnOf: Layout['columnOf'] = (cell, isSent) =>
    (isSent && asSent.get(cell)) || (after.get(cell) ?? before.get(cell))
  return { rows, columnsIn: () => columns, columnOf }
}

/** Pairs each cell of `base` with the cell now at the same row and column, if any. */
export function cellsInPlace(base: Grid, current: Grid): (readonly [cell: unknown, successor: unknown])[] {
  if (!isRectangle(base) || !isRectangle(current)) return []
  const [was = []] = rowsOf(base)
  const now = columnsOf(current, base, new Map(columnsOfCells(base, was)))
  const places = was.map((column) => now.indexOf(column))
  return [...base.keys()].flatMap((row) => {
    const cells = cellsIn(current, row)
    return cellsIn(base, row).map((cell, x) => [cell, cells[places[x] as number]] as const)
  })
}

const isMerged = ({ attrs }: Wrapper): boolean => Number(attrs?.colspan) > 1 || Number(attrs?.rowspan) > 1

/** Whether no cell is merged or missing. */
function isRectangle(grid: Grid): boolean {
  const rows = Array.from(grid.values(), (cells) => [...cells.values()])
  return rows.every((cells) => cells.length === rows[0]?.length && !cells.some(isMerged))
}

const columnsOfCells = (grid: Grid, columns: readonly unknown[]): (readonly [cell: unknown, column: unknown])[] =>
  rowsOf(grid).flatMap((cells) => cells.map((cell, x) => [cell, columns[x]] as const))

/**
 * Identifies a grid's columns from its first row that also exists in `base`. Other rows may disagree, because editors
 * do not distinguish identical cells when they add or delete a column.
 */
function columnsOf(grid: Grid, base: Grid, before: ReadonlyMap<unknown, unknown>): unknown[] {
  const rows = [...grid.keys()]
  const names = cellsIn(grid, rows.find((row) => base.has(row)) ?? rows[0]).map((cell) => before.get(cell) ?? cell)
  return names.map((name, x) => (names.indexOf(name) === x ? name : {}))
}

/** Merges three versions of a sequence. A reordering in `sent` wins. Added items follow their predecessors. */
function mergeOrder([base, sent, current]: Sides<readonly unknown[]>): unknown[] {
  const [was, wanted, now] = [new Set(base), new Set(sent), new Set(current)]
  const isReordered = !isSame(
    base.filter((item) => wanted.has(item)),
    sent.filter((item) => was.has(item)),
  )
  const all = isReordered ? interleave(sent, current) : interleave(current, sent)
  return all.filter((item) => !was.has(item) || (wanted.has(item) && now.has(item)))
}

/** Returns `lead` plus the items found only in `other`, each placed after its predecessor in `other`. */
function interleave(lead: readonly unknown[], other: readonly unknown[]): unknown[] {
  const behind = new Map(lead.map((item) => [item, [item]]))
  const first: unknown[] = []
  let open = first
  for (const item of other) {
    if (!behind.has(item)) open.push(item)
    open = behind.get(item) ?? open
  }
  return [first, ...behind.values()].flat()
}
