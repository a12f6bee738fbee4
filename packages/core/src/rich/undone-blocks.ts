/** Undo of new cells leaves the same formats as their deletion, so text that others have typed keeps its cell. */
import { dotActor, dotCounter } from '../../causality/dot.ts'
import * as $ from '../../kernel/members.ts'
import { SELF } from '../../kernel/site.ts'
import type { FormatWriter } from '../format-writer.ts'
import { REMOVED } from '../names.ts'
import type { RichIndex } from '../rich-index.ts'
import type { StoredBlock } from '../stored-blocks.ts'
import { hiddenAt, unitAt } from '../units.ts'
import { cellsAround } from './grid.ts'

/** Call it after the blocks from `first` to before `end` were written. @param former those replaced, and their neighbours. */
export function deleteCellsOnUndo(
  index: RichIndex,
  formats: FormatWriter,
  former: readonly (StoredBlock | undefined)[],
  first: number,
  end: number,
): void {
  const { text, containers } = index
  const { site } = text[$.place]
  if (!site.inverses || containers.isEmpty) return
  const isNew = (unit: number): boolean => dotActor(unit) === SELF && dotCounter(unit) >= site.first
  const cellOf = (block?: StoredBlock): unknown => cellsAround({ inside: containers.around(block?.inside) }).at(-1)?.ref
  const known = new Set([undefined, ...former.map(cellOf)])
  const added = index.blocks(first, end).filter(({ from }) => from > 0 && isNew(unitAt(text, from - 1)))
  // The rest of a paragraph that a table has split would become part of the last cell.
  if (added.some((block) => !cellOf(block) && !isNew(unitAt(text, block.to - 1)))) return
  for (const block of added.filter((each) => !known.has(cellOf(each)))) {
    // The format stops at the hidden end, because the same undo may restore text behind that.
    const [[last] = []] = hiddenAt(text, block.to)
    if (last !== undefined && isNew(last) && isNew(unitAt(text, block.to - 1)))
      formats.addOnUndo({ name: REMOVED, value: `${cellOf(block)}`, from: block.from - 1 }, last)
  }
}
