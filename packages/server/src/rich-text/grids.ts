/** Merges the rows and columns of a table, by the `ref`s of its wrappers. */
import type { Wrapper } from '@joinery/core'
import { CELL, kindOfWrapper, ROW, TABLE } from './block-kinds.ts'

type Path = readonly Wrapper[]

/** The cells of each row. */
export type Grid = Map<unknown, Map<unknown, Wrapper>>

/** What the author read, what the author sent, and what the document has now. */
export type Sides<T> = readonly [base: T, sent: T, current: T]

export interface Layout {
  readonly rows: readonly unknown[]
  columnsIn(row: unknown): readonly unknown[]
  columnOf(cell: unknown): unknown
}

export interface Place {
  /** The index of the table in the path. */
  readonly depth: number
  readonly table: unknown
  readonly row: unknown
  readonly cell: Wrapper
}

/** The place of a block in the outermost table around it. */
export function placeOf(path: Path): Place | undefined {
  const depth = path.findIndex((wrapper) => kindOfWrapper(wrapper) === TABLE)
  const [table, row, cell] = depth < 0 ? [] : path.slice(depth)
  if (!table || !row || !cell || kindOfWrapper(row) !== ROW || kindOfWrapper(cell) !== CELL) return undefined
  return { depth, table: table.ref, row: row.ref, cell }
}

/** The grid of each table, from the wrappers of all blocks. */
export function gridsOf(paths: readonly Path[]): Map<unknown, Grid> {
  const grids = new Map<unknown, Grid>()
  for (const { table, row, cell } of paths.flatMap((path) => placeOf(path) ?? [])) {
    const grid: Grid = grids.get(table) ?? new Map()
    grids.set(table, grid.set(row, (grid.get(row) ?? new Map()).set(cell.ref, cell)))
  }
  return grids
}

const cellsIn = (grid: Grid, row: unknown): unknown[] => [...(grid.get(row)?.keys() ?? [])]
const rowsOf = (grid: Grid): unknown[][] => Array.from(grid.keys(), (row) => cellsIn(grid, row))
const isSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((item, i) => item === b[i])

export const isSameGrid = (a: Grid, b: Grid): boolean => isSame(rowsOf(a).flat(), rowsOf(b).flat())

/** Where the columns cannot be told, each row is merged by itself. */
export function layoutOf(grids: Sides<Grid>): Layout {
  const [base, sent, current] = grids
  const rows = mergeOrder([[...base.keys()], [...sent.keys()], [...current.keys()]])
  const columnOf = new Map<unknown, unknown>()
  const [was, wanted, now] = grids.map((grid) => nameColumns(grid, columnOf))
  if (was && wanted && now) {
    const columns = mergeOrder([was, wanted, now])
    return { rows, columnsIn: () => columns, columnOf: (cell) => columnOf.get(cell) }
  }
  return {
    rows,
    columnsIn: (row) => mergeOrder([cellsIn(base, row), cellsIn(sent, row), cellsIn(current, row)]),
    columnOf: (cell) => cell,
  }
}

const isMerged = ({ attrs }: Wrapper): boolean => Number(attrs?.colspan) > 1 || Number(attrs?.rowspan) > 1

/**
 * Returns the columns of a grid, and adds its cells to `columnOf`. A column that has known cells keeps their name.
 * Undefined if cells are merged or missing, or have changed their columns.
 */
function nameColumns(grid: Grid, columnOf: Map<unknown, unknown>): unknown[] | undefined {
  const rows = rowsOf(grid)
  const [head = []] = rows
  if (rows.some(({ length }) => length !== head.length)) return undefined
  if ([...grid.values()].some((cells) => [...cells.values()].some(isMerged))) return undefined
  const columns: unknown[] = []
  for (const [x, first] of head.entries()) {
    const [name = first, ...others] = new Set(rows.flatMap((row) => columnOf.get(row[x]) ?? []))
    if (others.length > 0 || columns.includes(name)) return undefined
    for (const row of rows) columnOf.set(row[x], name)
    columns.push(name)
  }
  return columns
}

/** What neither side has deleted, in the author's order if that is a new one. Additions follow their predecessors. */
function mergeOrder([base, sent, current]: Sides<readonly unknown[]>): unknown[] {
  const [was, wanted, now] = [new Set(base), new Set(sent), new Set(current)]
  const isReordered = !isSame(
    base.filter((item) => wanted.has(item)),
    sent.filter((item) => was.has(item)),
  )
  const all = isReordered ? interleave(sent, current) : interleave(current, sent)
  return all.filter((item) => !was.has(item) || (wanted.has(item) && now.has(item)))
}

/** Adds the items that only `other` has to `lead`, each behind the item before it. */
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
