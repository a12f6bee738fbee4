/** Places the cells of a table in columns, allowing for merged cells. */
import type { RichNode } from '@joinery/core'
import { spend } from '@joinery/core/internal'
import { whole } from './nodes.ts'

const ALIGNMENTS = ['left', 'center', 'right'] as const
export type Alignment = (typeof ALIGNMENTS)[number]

export const alignmentOf = (value: unknown): Alignment | undefined => ALIGNMENTS.find((each) => each === value)

export const alignmentInStyle = (style: string): Alignment | undefined =>
  alignmentOf(/(?:^|;)\s*text-align\s*:\s*(\w+)/.exec(style.toLowerCase())?.[1])

/** The maximum `colspan` that browsers support. */
const COLSPAN_MAX = 1000

export interface Cell {
  readonly content: readonly RichNode[]
  readonly align: Alignment | undefined
  readonly colspan: number
  readonly rowspan: number
}

/** Rows of equal length. An entry is undefined where a merged cell from above or from the left covers it. */
export type Grid = readonly (readonly (Cell | undefined)[])[]

interface Placed extends Cell {
  readonly x: number
  readonly y: number
}

const EMPTY: Cell = { content: [], align: undefined, colspan: 1, rowspan: 1 }

/** Builds the grid. Omits columns in which no cell starts, so that a huge `colspan` cannot inflate the table. */
export function gridOf(rows: readonly (readonly RichNode[])[]): Grid {
  const placed: Placed[][] = []
  for (const [y, cells] of rows.entries()) {
    const above = (placed.at(-1) ?? []).filter((cell) => cell.y + cell.rowspan > y)
    const own = cells.map((cell) => cellOf(cell, rows.length - y))
    spend(above.length / 8)
    placed.push(placeRow(own, above, y))
  }
  const columns = [...new Set(placed.flat().map(({ x }) => x))].sort((a, b) => a - b)
  // Short rows are padded.
  spend((columns.length * rows.length - rows.flat().length) / 2)
  return placed.map((cells, y) => slotsOf(cells, columns, y))
}

function cellOf({ attrs = {}, content = [] }: RichNode, rowsLeft: number): Cell {
  const [colspan, rowspan] = [whole(attrs.colspan, 1, 1, COLSPAN_MAX), whole(attrs.rowspan, 1, 1, rowsLeft)]
  return { content, align: alignmentOf(attrs.align), colspan, rowspan }
}

/** Returns a row's cells from left to right, including cells that span into it from the rows above. */
function placeRow(cells: readonly Cell[], above: readonly Placed[], y: number): Placed[] {
  const placed = [...above]
  let [x, passed] = [0, 0]
  for (const cell of cells) {
    for (let next = above[passed]; next !== undefined && next.x <= x; next = above[++passed]) {
      x = Math.max(x, next.x + next.colspan)
    }
    placed.push({ ...cell, x, y })
    x += cell.colspan
  }
  return placed.sort((a, b) => a.x - b.x)
}

function slotsOf(cells: readonly Placed[], columns: readonly number[], y: number): (Cell | undefined)[] {
  const starts = new Map(cells.map((cell) => [cell.x, cell]))
  let end = 0
  return columns.map((x) => {
    const cell = starts.get(x)
    if (cell === undefined) return x < end ? undefined : EMPTY
    end = Math.max(end, x + cell.colspan)
    return cell.y === y ? cell : undefined
  })
}
