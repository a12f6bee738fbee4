/** The rows or columns that some cells were suggested as. Others may have added cells to them since. */
import type { OrMap } from '../../types/or-map.ts'
import type { Block } from '../blocks.ts'
import { RichIndex, type RichParts } from '../rich-index.ts'
import type { PlacedBlock } from '../rich-text.ts'
import type { Range } from '../runs.ts'
import { covers, leaveOut } from '../suggested.ts'
import { arrangeTables } from './arrange.ts'
import { byAxis, gridsIn } from './grid.ts'
import { deletedKey, linesOf } from './labels.ts'

/** The keys that mark them as deleted. Cells that touch few rows and most columns are rows. */
export function suggestedLines(map: OrMap, blocks: readonly PlacedBlock[], ranges: readonly Range[]): string[] {
  return gridsIn(blocks).flatMap((grid) => {
    const cells = grid.cells.filter((cell) => covers(ranges, (cell.blocks[0] as PlacedBlock).from - 1))
    const [rows, columns] = byAxis((axis) => {
      const lines = new Set(cells.flatMap((cell) => linesOf(map, cell, axis) ?? []))
      return { lines, share: lines.size / grid.size[axis] }
    })
    if (rows.share === columns.share) return []
    return Array.from((rows.share < columns.share ? rows : columns).lines, (line) => deletedKey(grid, line))
  })
}

/** The arranged blocks without some ranges. @param cells the ranges of whole cells, by suggestion. */
export function arrangedWithout(
  parts: RichParts,
  blocks: readonly PlacedBlock[],
  ranges: readonly Range[],
  cells: readonly Range[][],
): readonly Block[] {
  const { containers } = parts
  const deleted = new Set(cells.flatMap((each) => suggestedLines(containers, blocks, each)))
  return arrangeTables(containers, leaveOut(RichIndex.of(parts), blocks, ranges, cells.flat()), deleted)
}
