/**
 * Editors do not distinguish empty cells when they add or delete a column, so an empty cell can swap positions with its
 * neighbor. Text that a request writes in such a cell belongs at the cell's original position.
 */
import type { FlatText, Line } from './flat-text.ts'
import { cellsInPlace, gridsIn, placeOf } from './grids.ts'

/**
 * Maps the line of each empty cell in `base` to the line now at the same row and column. If that row or column was
 * deleted, maps the cell's first line to undefined, whether or not the cell is empty.
 */
export function emptyCells(base: FlatText, current: FlatText): Map<Line, Line | undefined> {
  const places = new Map<Line, Line | undefined>()
  if (base === current) return places
  const [before, now] = [firstLines(base), firstLines(current)]
  const currents = gridsIn(current)
  for (const [table, grid] of gridsIn(base)) {
    const rest = currents.get(table)
    for (const [cell, successor] of rest ? cellsInPlace(grid, rest) : []) {
      const line = before.get(cell) as Line
      const isEmpty = line.end === line.start + 1 && cellOf(base.lines[line.index + 1]) !== cell
      if (isEmpty || successor === undefined) places.set(line, now.get(successor))
    }
  }
  return places
}

const cellOf = (line: Line | undefined): unknown => line && placeOf(line.block.inside)?.cell.ref

function firstLines({ lines }: FlatText): Map<unknown, Line> {
  return new Map(lines.toReversed().flatMap((line) => (cellOf(line) === undefined ? [] : [[cellOf(line), line]])))
}
