/**
 * Aligns a stored text with its rendered form. Nothing has moved, so table cells are matched by position.
 * Matching by text would fail: cells can be identical, and the blocks of a cell are rendered on one line.
 */
import { Aligner } from './align.ts'
import type { FlatText, Line } from './flat-text.ts'
import { placeOf } from './grids.ts'

/** A table row, as the list of lines in each cell. */
type Row = readonly (readonly Line[])[]

/** Maps each character index of `shown` to its index in `base`, or to `NONE`. */
export function alignShown(base: FlatText, shown: FlatText): Int32Array {
  const aligner = new Aligner(base, shown, { keepsSpace: () => true })
  const [stored, rows] = [rowsIn(base), rowsIn(shown)]
  let [from, to] = [0, 0]
  // Skip matching by position if the row counts differ: rendering adds rows to a malformed table.
  for (const [y, row] of stored.length === rows.length ? rows.entries() : []) {
    const old = stored[y] as Row
    aligner.pairInOrder(base.lines.slice(from, startOf(old)), shown.lines.slice(to, startOf(row)))
    for (const [x, cell] of row.entries()) aligner.pairJoined(old[x] ?? [], cell)
    ;[from, to] = [endOf(old), endOf(row)]
  }
  aligner.pairInOrder(base.lines.slice(from), shown.lines.slice(to))
  return aligner.origins
}

const startOf = (row: Row): number => (row.flat()[0] as Line).index
const endOf = (row: Row): number => (row.flat().at(-1) as Line).index + 1

function rowsIn({ lines }: FlatText): Row[] {
  const rows: Line[][][] = []
  const places = lines.map(({ block }) => placeOf(block.inside))
  for (const line of lines) {
    const [before, place] = [places[line.index - 1], places[line.index]]
    if (place === undefined) continue
    if (place.row !== before?.row) rows.push([[line]])
    else if (place.cell.ref !== before?.cell.ref) rows.at(-1)?.push([line])
    else rows.at(-1)?.at(-1)?.push(line)
  }
  return rows
}
