/** Records edits to a table's structure. The first such edit assigns ids to its rows and columns. */

import { unrecorded } from '../../kernel/container.ts'
import { isReproducible } from '../../kernel/reproducible.ts'
import type { Block } from '../blocks.ts'
import { cellsAround, gridsIn, spanOf } from './grid.ts'
import { writeLabels } from './label-writer.ts'
import { columnsKey, deletedKey, type Label, needsArranging } from './labels.ts'
import { arrangementOf, type StoredBlocks } from './view.ts'

const NO_LINES: Label = [[], []]

/** Returns a fingerprint that changes when cells are added, deleted, moved or resized. */
export function outlineOf(blocks: readonly Block[]): string {
  return [...new Set(blocks.flatMap(cellsAround).map((cell) => `${cell.ref} ${spanOf(cell)}`))].join()
}

/** Calls `write` to replace blocks, then updates the row and column ids of cells. Call `settleTables` first. */
export function editTables(
  text: StoredBlocks,
  present: readonly Block[],
  wanted: readonly Block[],
  write: () => void,
): void {
  if (outlineOf(present) === outlineOf(wanted)) {
    write()
    return
  }
  const { containers } = text.parts
  const touched = new Set([...present, ...wanted].flatMap(({ inside }) => inside.map(({ ref }) => ref)))
  const grids = gridsIn(text.blocks())
  const existing = new Set(grids.map(({ id }) => id))
  const before = new Map<string, Label>()
  const deleted = new Set<string>()
  unrecorded(containers, () => {
    for (const grid of grids.filter(({ id, isWhole }) => isWhole && touched.has(id)))
      before.set(grid.id, writeLabels(containers, grid))
  })
  for (const [id, lines] of before) for (const line of lines.flat()) deleted.add(deletedKey({ id }, line))
  write()
  for (const grid of gridsIn(text.blocks()).filter(({ id }) => touched.has(id) || !existing.has(id))) {
    const former = existing.has(grid.id) ? before.get(grid.id) : NO_LINES
    const lines = grid.isWhole ? writeLabels(containers, grid, former) : former
    for (const line of lines?.flat() ?? []) deleted.delete(deletedKey(grid, line))
    // If the table is no longer rectangular, remove its column fingerprints so that it is displayed as stored.
    if (!grid.isWhole) for (const row of grid.rows) containers.remove(columnsKey(row))
  }
  for (const key of deleted) containers.setLww(key, true)
}

/** Drops column ids that contradict the stored layout, so that tables appear exactly as passed to `set()`. */
export function overrideLabels(text: StoredBlocks): void {
  const { containers } = text.parts
  if (isReproducible(containers) || !arrangementOf(text)) return
  for (const grid of gridsIn(text.blocks()))
    if (needsArranging(containers, grid)) for (const row of grid.rows) containers.remove(columnsKey(row))
}
