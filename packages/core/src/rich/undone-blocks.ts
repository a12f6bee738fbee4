/**
 * Undo of new cells, and of blocks behind one of another kind, leaves the same formats as their deletion. So text that
 * others have typed in them keeps its block, instead of joining a cell, an image or code.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import type { FormatWriter } from './format-writer.ts'
import { REMOVED } from './names.ts'
import type { RichIndex } from './rich-index.ts'
import type { StoredBlock } from './stored-blocks.ts'
import { cellsAround } from './tables/grid.ts'
import { hiddenAt, unitAt } from './units.ts'

/** Call it after the blocks from `first` to before `end` were written. @param former those replaced, and their neighbours. */
export function deleteBlocksOnUndo(
  index: RichIndex,
  formats: FormatWriter,
  former: readonly (StoredBlock | undefined)[],
  first: number,
  end: number,
): void {
  const { text, containers } = index
  const { site } = text[$.place]
  if (!site.inverses) return
  const isNew = (unit: number): boolean => dotActor(unit) === SELF && dotCounter(unit) >= site.first
  const cellOf = (block?: StoredBlock): unknown => cellsAround({ inside: containers.around(block?.inside) }).at(-1)?.ref
  const known = new Set([undefined, ...former.map(cellOf)])
  const blocks = index.blocks(Math.max(0, first - 1), end)
  const added = blocks.filter(({ from }) => from > 0 && isNew(unitAt(text, from - 1)))
  // The rest of a paragraph that a table has split would become part of the last cell.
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
    // The format stops at the hidden end, because the same undo may restore text behind that.
    const [[last] = []] = hiddenAt(text, block.to)
    if (last !== undefined && isNew(last) && isNew(unitAt(text, block.to - 1)))
      formats.addOnUndo(
        { name: REMOVED, value: known.has(cell) ? (block.inside ?? '') : `${cell}`, from: block.from - 1 },
        last,
      )
  }
}
