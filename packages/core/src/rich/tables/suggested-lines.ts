/** Finds the rows or columns that a cell suggestion covers. Other users may have added cells to them since. */
import type { OrMap } from '../../types/or-map.ts'
import type { Block, PlacedBlock } from '../blocks.ts'
import { RichIndex, type RichParts } from '../rich-index.ts'
import type { Range } from '../runs.ts'
import { covers, leaveOut, type SuggestedCells } from '../suggested.ts'
import { arrangeTables } from './arrange.ts'
import { byAxis, gridsIn, ROWS } from './grid.ts'
import { deletedKey, linesOf } from './labels.ts'

/** Returns the keys that flag the suggested rows or columns as deleted. Infers the axis if it was not recorded. */
export function suggestedLines(map: OrMap, blocks: readonly PlacedBlock[], suggested: SuggestedCells): string[] {
  return gridsIn(blocks).flatMap((grid) => {
    const cells = grid.cells.filter((cell) => covers(suggested.ranges, (cell.blocks[0] as PlacedBlock).from - 1))
    const [rows, columns] = byAxis((axis) => {
      const lines = new Set(cells.flatMap((cell) => linesOf(map, cell, axis) ?? []))
      return { lines, share: lines.size / grid.size[axis] }
    })
    if (suggested.axis === undefined && rows.share === columns.share) return []
    const areRows = suggested.axis === undefined ? rows.share < columns.share : suggested.axis === ROWS
    return Array.from((areRows ? rows : columns).lines, (line) => deletedKey(grid, line))
  })
}

/** Returns the blocks with the given ranges and cells removed, and with their tables laid out. */
export function arrangedWithout(
  parts: RichParts,
  blocks: readonly PlacedBlock[],
  ranges: readonly Range[],
  cells: readonly SuggestedCells[],
): readonly Block[] {
  const { containers } = parts
  const deleted = new Set(cells.flatMap((each) => suggestedLines(containers, blocks, each)))
  return arrangeTables(containers, leaveOut(RichIndex.of(parts), blocks, ranges, cells), deleted)
}
