/**
 * When undo removes inserted cells or blocks, it marks them as deleted, as an ordinary deletion does. Text that others
 * typed in them then keeps its own block, instead of joining a preceding cell, image or code block.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import type { FormatWriter } from './format-writer.ts'
import { REMOVED } from './names.ts'
import type { StoredBlock } from './stored-blocks.ts'
import { cellsAround } from './tables/grid.ts'
import { hiddenAt, unitAt } from './units.ts'

/** Makes undo mark new blocks as deleted. Call after writing. `former` holds the replaced and adjacent blocks. */
export function deleteBlocksOnUndo(
  formats: FormatWriter,
  former: readonly (StoredBlock | undefined)[],
  first: number,
  end: number,
): void {
  const { index } = formats
  const { text, containers } = index
  const { site } = text[$.place]
  if (!site.inverses) return
  const isNew = (unit: number): boolean => dotActor(unit) === SELF && dotCounter(unit) >= site.first
  const cellOf = (block?: StoredBlock): unknown => cellsAround({ inside: containers.around(block?.inside) }).at(-1)?.ref
  const known = new Set([undefined, ...former.map(cellOf)])
  const blocks = index.blocks(Math.max(0, first - 1), end)
  const added = blocks.filter(({ from }) => from > 0 && isNew(unitAt(text, from - 1)))
  // Skip if a new table split a paragraph: on undo, the paragraph's second half would join the last cell.
  if (added.some((block) => !cellOf(block) && !isNew(unitAt(text, block.to - 1)))) return
  const isAdded = new Set(added)
  let before: StoredBlock | undefined
  for (const block of blocks) {
    if (!isAdded.has(block)) {
      before = block
      continue
    }
    const cell = cellOf(block)
    if (known.has(cell) && block.type === before?.type && cell === cellOf(before)) continue
    // End the format at the closing tombstone, because the same undo may restore text after it.
    const [[last] = []] = hiddenAt(text, block.to)
    if (last !== undefined && isNew(last) && isNew(unitAt(text, block.to - 1)))
      formats.addOnUndo(
        { name: REMOVED, value: known.has(cell) ? (block.inside ?? '') : `${cell}`, from: block.from - 1 },
        last,
      )
  }
}
