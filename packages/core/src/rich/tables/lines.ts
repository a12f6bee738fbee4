/** Determines a table's visible rows and columns, their order, and which ones each cell occupies. */
import { isArray } from '../../codec/json-shapes.ts'
import type { OrMap } from '../../types/or-map.ts'
import { PARAGRAPH, type Wrapper } from '../blocks.ts'
import { type Area, type ByAxis, byAxis, type Cell, COLUMNS, type Grid, ROWS } from './grid.ts'
import {
  deletedKey,
  isDeleted,
  type Label,
  labelKey,
  labelOf,
  type Names,
  rankOf,
  readLabel,
  sortLines,
} from './labels.ts'

export interface Claim {
  readonly cell: Cell
  /** The sorted indices of the visible rows and columns that the cell occupies. */
  readonly lines: ByAxis<readonly number[]>
}

export interface Lines {
  readonly rows: readonly Wrapper[]
  readonly width: number
  readonly claims: readonly Claim[]
}

type IsLive = (line: string) => boolean

export const isEmpty = ({ blocks, wrapper }: Cell): boolean =>
  blocks.length === 1 &&
  blocks.every(
    ({ type, runs, inside }) =>
      runs.length === 0 && type.toLowerCase().endsWith(PARAGRAPH) && inside.at(-1)?.ref === wrapper.ref,
  )

/** Returns the visible rows and columns. A deleted one is kept if a non-empty cell would otherwise disappear. */
export function shownLines(map: OrMap, grid: Grid, deleted?: ReadonlySet<string>): Lines {
  const isLive = (line: string): boolean => !isDeleted(map, deletedKey(grid, line), deleted)
  const { labels, rows, rank } = completeLabels(map, grid, isLive)
  const shown = byAxis((axis) => {
    const all = sortLines(labels, axis, rank).filter((line) => axis === COLUMNS || rows.has(line))
    const live = new Set(all.filter(isLive))
    for (const [i, { [axis]: lines }] of labels.entries()) {
      if (!isEmpty(grid.cells[i] as Cell) && !lines.some((line) => live.has(line))) live.add(lines[0] as string)
    }
    return new Map(all.filter((line) => live.has(line)).map((line, index) => [line, index]))
  })
  const claims = labels.map((label, i) => ({
    cell: withShownWidths(grid.cells[i] as Cell, label[COLUMNS], shown[COLUMNS]),
    lines: byAxis((axis) => label[axis].flatMap((line) => shown[axis].get(line) ?? []).sort((a, b) => a - b)),
  }))
  return {
    rows: Array.from(shown[ROWS].keys(), (line) => rows.get(line) as Wrapper),
    width: shown[COLUMNS].size,
    claims: claims.filter(({ lines }) => lines.every(({ length }) => length > 0)),
  }
}

/** Removes the widths of hidden columns from a merged cell, which stores one width per column. */
function withShownWidths(cell: Cell, columns: Names, shown: ReadonlyMap<string, number>): Cell {
  const { colwidth, ...attrs } = cell.wrapper.attrs ?? {}
  if (!isArray(colwidth) || columns.every((line) => shown.has(line))) return cell
  const kept = colwidth.filter((_, i) => shown.has(columns[i] as string))
  return { ...cell, wrapper: { ...cell.wrapper, attrs: kept.some(Boolean) ? { ...attrs, colwidth: kept } : attrs } }
}

/** Returns a cell's row and column ids. If a split left the cell in a deleted row or column, picks a live one. */
function liveLabel(map: OrMap, cell: Cell, isLive: IsLive): Label | undefined {
  const label = labelOf(map, cell)
  if (!label) return undefined
  return byAxis((axis) => {
    if (label[axis].some(isLive)) return label[axis]
    const others = map.writes(labelKey(cell.wrapper)).flatMap(({ value }) => readLabel(value)?.[axis] ?? [])
    const line = others.find(isLive)
    return line === undefined ? label[axis] : [line]
  })
}

/** Fills in missing ids. A row without ids follows the previous stored row, and fills columns from the left. */
function completeLabels(map: OrMap, grid: Grid, isLive: IsLive) {
  const ranks = new Map<string, number>()
  const rank = (line: string): number => ranks.get(line) ?? rankOf(map, grid, line)
  const invent = (line: string, value: number): string => {
    ranks.set(line, value)
    return line
  }
  const stored = grid.rows.map(({ cells }) => cells.map((cell) => liveLabel(map, cell, isLive)))
  const rows = new Map<string, Wrapper>()
  let previous = -Number.MAX_VALUE
  for (const [i, { wrapper }] of grid.rows.entries()) {
    // Prefer a live row. Deleting a row shifts its merged cells down, but a concurrent write may still refer to the
    // deleted row.
    const firsts = (stored[i] ?? []).flatMap((label) => label?.[ROWS][0] ?? [])
    const own = firsts.find(isLive) ?? firsts[0]
    const line = own === undefined || rows.has(own) ? invent(`row ${i}`, previous) : own
    rows.set(line, wrapper)
    previous = rank(line)
  }
  const known = sortLines(
    stored.flat().filter((label) => label !== undefined),
    COLUMNS,
    rank,
  )
  const columns = Array.from(
    { length: grid.size[COLUMNS] },
    (_, i) => known[i] ?? invent(`column ${i}`, Number.MAX_VALUE),
  )
  const lines: Label = [[...rows.keys()], columns]
  const labels = grid.rows.flatMap(({ cells }, i) =>
    stored[i]?.every((label) => label?.[ROWS].includes(lines[ROWS][i] as string))
      ? (stored[i] as Label[])
      : cells.map(({ start, span }) => labelIn(lines, { start: [i, start[COLUMNS]], span })),
  )
  return { labels, rows, rank }
}

/** Returns the row and column ids for a cell's stored position. */
export const labelIn = (lines: ByAxis<Names>, { start, span }: Area): Label =>
  byAxis((axis) => lines[axis].slice(start[axis], start[axis] + span[axis]))
