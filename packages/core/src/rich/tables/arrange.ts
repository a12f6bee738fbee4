/** Makes tables rectangular after concurrent edits, placing each cell by its row and column ids. */
import { isArray } from '../../codec/json-shapes.ts'
import type { OrMap } from '../../types/or-map.ts'
import { type Attributes, type Block, PARAGRAPH, type Wrapper } from '../blocks.ts'
import {
  type Cell,
  COLUMNS,
  type Grid,
  gridOf,
  PLACES_MAX,
  placeOf,
  ROWS,
  spanOf,
  type Table,
  tablesIn,
} from './grid.ts'
import { LABELLED, needsArranging } from './labels.ts'
import { type Lines, shownLines } from './lines.ts'
import { placeCells } from './place-cells.ts'

/**
 * Lays out tables by row and column ids, preserving other block properties. Returns `blocks` if nothing changes.
 * @param deleted the keys of additional rows and columns to treat as deleted.
 */
export function arrangeTables(
  map: OrMap,
  blocks: readonly Block[],
  deleted?: ReadonlySet<string>,
  depth = 0,
): readonly Block[] {
  let result = blocks
  for (const table of map.has(LABELLED) ? tablesIn(blocks, depth).reverse() : []) {
    const grid = gridOf(table)
    const outer =
      grid && needsArranging(map, grid, deleted) ? arrange(table, grid, shownLines(map, grid, deleted)) : table.blocks
    const arranged = arrangeTables(map, outer, deleted, table.path.length)
    if (arranged !== table.blocks)
      result = result.slice(0, table.first).concat(arranged, result.slice(table.first + table.blocks.length))
  }
  return result.length > 0 ? result : blocks
}

function arrange({ path, blocks }: Table, grid: Grid, { rows, width, claims }: Lines): readonly Block[] {
  if (rows.length * width > grid.cells.length * PLACES_MAX) return blocks
  const ranks = new Map(blocks.map((block, rank) => [block, rank]))
  const places = placeCells(claims.map((claim) => ({ ...claim, cell: reunited(claim.cell, ranks) })))
  const models = new Map(grid.rows.map(({ wrapper, cells }) => [wrapper, cells.at(-1) as Cell]))
  const beginning = rows.map((row, top) =>
    Array.from(
      { length: width },
      (_, left) => places.get(placeOf(top, left)) ?? emptyCell(models.get(row) as Cell, [top, left]),
    ).filter(({ start }, left) => start[ROWS] === top && start[COLUMNS] === left),
  )
  return beginning.flatMap((cells, top) =>
    cells.flatMap((cell) => {
      // Count only rows in which a cell starts. Other rows have no blocks and are not displayed.
      const height = beginning.slice(top, top + cell.span[ROWS]).filter(({ length }) => length > 0).length
      const around = [...path, rows[top] as Wrapper, resized(cell.wrapper, height, cell.span[COLUMNS])]
      return cell.blocks.map((block) => ({ ...block, inside: [...around, ...block.inside.slice(around.length)] }))
    }),
  )
}

/** Restores a cell's blocks to stored order, because moving a cell leaves concurrently added blocks behind. */
function reunited(cell: Cell, ranks: ReadonlyMap<Block | undefined, number>): Cell {
  const parts: (Block & { readonly from?: number })[][] = []
  for (const [i, block] of cell.blocks.entries()) {
    if (ranks.get(cell.blocks[i - 1]) !== (ranks.get(block) as number) - 1) parts.push([])
    parts.at(-1)?.push(block)
  }
  return { ...cell, blocks: parts.sort(([a], [b]) => (a?.from ?? 0) - (b?.from ?? 0)).flat() }
}

/** Creates an empty cell modelled on another, copying its paragraph type because BlockNote uses a special one. */
function emptyCell({ wrapper, blocks }: Cell, start: Cell['start']): Cell {
  const type = blocks.find((block) => block.type.endsWith('Paragraph'))?.type ?? PARAGRAPH
  return { wrapper: { type: wrapper.type, ref: {} }, blocks: [{ type, inside: [], runs: [] }], start, span: [1, 1] }
}

function resized(cell: Wrapper, rowspan: number, colspan: number): Wrapper {
  const [height, width] = spanOf(cell)
  if (height === rowspan && width === colspan) return cell
  const { rowspan: _height, colspan: _width, colwidth, ...others } = cell.attrs ?? {}
  const widths: Attributes = isArray(colwidth) && colwidth.length === colspan ? { colwidth } : {}
  return { ...cell, attrs: { ...others, ...widths, ...(rowspan > 1 && { rowspan }), ...(colspan > 1 && { colspan }) } }
}
