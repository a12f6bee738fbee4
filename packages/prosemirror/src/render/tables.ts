/**
 * Pads ragged tables. A row and a column that are added concurrently have no cell at their intersection. The editor
 * shows an empty cell there, but stores it only once it is edited; otherwise every editor would add its own.
 */
import { Fragment, type Node, type NodeType } from 'prosemirror-model'

/** Maximum number of padding cells per row. Some web pages use a huge `colspan` just to span a whole row. */
const MISSING_MAX = 50

/** Returns whether a type is a table, by its `tableRole` (`prosemirror-tables`, TipTap) or else its name. */
export const isTable = ({ name, spec }: NodeType): boolean => (spec.tableRole ?? name) === 'table'

/** Pads short rows with empty cells at the end. */
export function evenRows(rows: readonly Node[]): Node[] {
  const widths = widthsOf(rows)
  const width = Math.max(...widths)
  return rows.map((row, i) => {
    const last = row.lastChild
    const missing = width - (widths[i] as number)
    if (last === null || missing > MISSING_MAX) return row
    const cells = Array.from({ length: missing }, () => last.type.createAndFill()).filter((cell) => cell !== null)
    return cells.length === 0 ? row : row.copy(row.content.append(Fragment.from(cells)))
  })
}

/** Whether all rows have the same width, and no cell reaches into another row. */
export const areIndependent = (rows: readonly Node[]): boolean =>
  new Set(widthsOf(rows)).size === 1 && !rows.some(({ children }) => children.some(({ attrs }) => attrs.rowspan > 1))

/** Returns the number of columns in each row, including cells that span into it from above. */
function widthsOf(rows: readonly Node[]): readonly number[] {
  const widths = rows.map(() => 0)
  for (const [i, row] of rows.entries()) {
    for (const { attrs } of row.children) {
      const last = Math.min(rows.length, i + (Number(attrs.rowspan) || 1))
      for (let at = i; at < last; at += 1) widths[at] = (widths[at] as number) + (Number(attrs.colspan) || 1)
    }
  }
  return widths
}
