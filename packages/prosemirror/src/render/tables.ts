/**
 * Tables whose rows have different lengths: a row and a column that two people add at the same time have no cell in common. The editor shows an empty cell
 * there, which is not in the text until somebody writes in it. If each editor added one to the text, there would be two.
 */
import { Fragment, type Node, type NodeType } from 'prosemirror-model'

/** Rows lack a few cells after such edits. If one lacks more, another has a cell that says it is very wide, as some pages do for a whole row. */
const MISSING_MAX = 50

/** Whether nodes of a type are tables, for `prosemirror-tables` and TipTap, or by their name. */
export const isTable = ({ name, spec }: NodeType): boolean => (spec.tableRole ?? name) === 'table'

/** The rows of a table, those that are too short with empty cells at their end. */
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

/** How many columns each row has, with the cells that reach into it from above. */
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
