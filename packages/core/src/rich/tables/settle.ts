/** Writes the computed table layout back to the document. This has no visible effect, so it is not undoable. */
import { unrecorded } from '../../kernel/container.ts'
import { isReproducible } from '../../kernel/reproducible.ts'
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
  text.replace(0, text.versions.length, wanted, {
    match: { origins: wanted.map(({ source }) => (source === undefined ? [] : [source])) },
  })
}
