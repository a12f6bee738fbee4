/**
 * An editor that adds or deletes a column does not tell empty cells apart, so one can change places with its neighbour.
 * What a request writes in such a cell belongs in the place that it had.
 */
import type { FlatText, Line } from './flat-text.ts'
import { cellsInPlace, gridsIn, placeOf } from './grids.ts'

/**
 * For the line of each empty cell, the line that has its row and column now. Undefined if these are gone, also for the
 * first line of a cell with text.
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
