/** A label lists the rows and columns ("lines") that a cell occupies. Labels are stored in the containers map. */

import { checksum32 } from '../../codec/checksum.ts'
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray } from '../../codec/json-shapes.ts'
import { encodeUtf8 } from '../../codec/utf8.ts'
import type { OrMap } from '../../types/or-map.ts'
import type { Wrapper } from '../blocks.ts'
import { type Axis, type ByAxis, byAxis, type Cell, COLUMNS, type Grid, type Row } from './grid.ts'

export type Names = readonly string[]
export type Label = ByAxis<Names>

/** The key of a flag that is set once any table in the text has row and column ids. */
export const LABELLED = '/tables'

export const labelKey = ({ ref }: Wrapper): string => `${ref}/at`
/** Returns the key of a cell's area. Only merges and splits write this key, so that undo can revert them. */
export const chosenKey = ({ ref }: Wrapper): string => `${ref}/chosen`
export const rankKey = ({ id }: Grid, line: string): string => `${id}/${line}`
export const deletedKey = ({ id }: Pick<Grid, 'id'>, line: string): string => `${id}/${line}/deleted`
/** The key for a fingerprint of the columns that the table had when a row was last written. */
export const columnsKey = ({ wrapper }: Row): string => `${wrapper.ref}/columns`

/** @param further the keys of additional rows and columns to treat as deleted. */
export const isDeleted = (map: OrMap, key: string, further?: ReadonlySet<string>): boolean =>
  Boolean(map.getLww(key) || further?.has(key))

export const fingerprint = (columns: Names): string =>
  `${columns.length} ${checksum32(encodeUtf8(columns.join())).toString(36)}`

/** Returns the sort rank of a row or column. If no rank is stored, it is derived from the id, such as `r2`. */
export function rankOf(map: OrMap, grid: Grid, line: string): number {
  const rank = map.getLww(rankKey(grid, line))
  return typeof rank === 'number' ? rank : Number(line.slice(1)) || 0
}

/** Sorts row or column ids by rank. Ties keep the order of their first cells. */
export function sortLines(labels: readonly Label[], axis: Axis, rank: (line: string) => number): string[] {
  return [...new Set(labels.flatMap((label) => label[axis]))].sort((a, b) => rank(a) - rank(b))
}

const isNames = (value: JsonValue | undefined): value is Names =>
  isArray(value) && value.every((name) => typeof name === 'string')

export function readLabel(value: JsonValue | undefined): Label | undefined {
  const [rows, columns] = isArray(value) ? value : []
  return isNames(rows) && isNames(columns) && rows.length * columns.length > 0 ? [rows, columns] : undefined
}

/** A cell in the preview of a suggested merge or split. */
export interface PreviewedCell extends Wrapper {
  readonly chosen?: Label | undefined
}

/** Returns a cell's area after its last merge or split, unless that area was already applied or superseded. */
function pendingChoice(map: OrMap, cell: PreviewedCell): Label | undefined {
  const chosen = cell.chosen ?? readLabel(map.getLww(chosenKey(cell)))
  if (!chosen) return undefined
  const stored = map.getLww(labelKey(cell))
  return isArray(stored) && isSameJson(stored[2] ?? stored, chosen) ? undefined : chosen
}

/** Returns a cell's row or column ids. Among concurrent values, picks the one that matches the cell's span. */
export function linesOf(map: OrMap, cell: Cell, axis: Axis): Names | undefined {
  const fitting = (value: JsonValue | undefined): Names | undefined => {
    const names = isArray(value) ? value[axis] : undefined
    return isNames(names) && names.length === cell.span[axis] ? names : undefined
  }
  const key = labelKey(cell.wrapper)
  return (
    fitting(map.getLww(key)) ??
    map
      .writes(key)
      .map(({ value }) => fitting(value))
      .find(Boolean)
  )
}

/** Returns a cell's row and column ids, or undefined if the cell was added or resized without updating them. */
export function labelOf(map: OrMap, cell: Cell): Label | undefined {
  const [rows, columns] = byAxis((axis) => linesOf(map, cell, axis))
  return pendingChoice(map, cell.wrapper) ?? (rows && columns && [rows, columns])
}

/**
 * Whether a table must be laid out by row and column ids. Older releases, `set()` and `replace()` do not update these
 * ids, so a rectangular table is displayed as stored unless its rows have missed a column change.
 */
export function needsArranging(map: OrMap, grid: Grid, deleted?: ReadonlySet<string>): boolean {
  const [written, another] = new Set(grid.rows.flatMap((row) => map.writes(columnsKey(row)).map(({ value }) => value)))
  if (written === undefined || !grid.isWhole) return written !== undefined
  if (grid.cells.some(({ wrapper }) => pendingChoice(map, wrapper))) return true
  const labels = grid.cells.map((cell) => labelOf(map, cell)).filter((label) => label !== undefined)
  if (labels.length < grid.cells.length) return false
  const [rows, columns] = byAxis((axis) => sortLines(labels, axis, (line) => rankOf(map, grid, line)))
  if (another !== undefined || [...rows, ...columns].some((line) => isDeleted(map, deletedKey(grid, line), deleted)))
    return true
  return typeof written === 'string' && written.startsWith(`${grid.size[COLUMNS]} `) && written !== fingerprint(columns)
}
