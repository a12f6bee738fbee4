/** Writes the computed table layout back to the document. This has no visible effect, so it is not undoable. */
import { unrecorded } from '../../kernel/container.ts'
import type { PlannedWrite } from '../block-writer.ts'
import type { Block } from '../blocks.ts'
import { type Gap, type Plan, removalOf, reordering } from '../gaps.ts'
import { isReproducible } from '../units.ts'
import { gridsIn } from './grid.ts'
import { writeLabels } from './label-writer.ts'
import { columnsKey } from './labels.ts'
import { type ArrangedBlock, arrangementOf, type StoredBlocks } from './view.ts'

/** Makes the stored blocks match `arrangedView`. Must be called inside a change. */
export function settleTables(text: StoredBlocks): void {
  unrecorded(text.parts.containers, () => storeArrangement(text))
}

/** Like `settleTables`, but undoable. Call after an edit that changes only row and column ids. */
export function storeArrangement(text: StoredBlocks): void {
  const { containers } = text.parts
  const wanted = arrangementOf(text)
  if (!wanted || isReproducible(containers)) return
  writeArranged(text, wanted)
  for (const grid of gridsIn(text.blocks()))
    if (grid.isWhole && grid.rows.some((row) => containers.has(columnsKey(row)))) writeLabels(containers, grid)
}

export function writeArranged(text: StoredBlocks, wanted: readonly ArrangedBlock[]): void {
  const present = text.blocks()
  const options: PlannedWrite = { plan: planFor(present, wanted), namesContainers: true }
  text.replace(0, present.length, wanted, options)
}

function planFor(present: readonly Block[], wanted: readonly ArrangedBlock[]): Plan {
  const { reorder, order } = reordering(
    present.length,
    wanted.flatMap(({ source }) => source ?? []),
  )
  const gaps: Gap[] = []
  let next = 0
  const addCells = (first: number): void => {
    const texts: string[] = []
    for (; next < wanted.length && wanted[next]?.source === undefined; next += 1) texts.push('')
    if (texts.length > 0) gaps.push({ first, end: first, wanted: texts, isApart: true })
  }
  for (const [rank, block] of order.entries()) {
    addCells(rank)
    if (wanted[next]?.source === block) next += 1
    else gaps.push(removalOf(present[block] as Block, rank))
  }
  addCells(order.length)
  return { reorder, gaps, moves: [] }
}
