import { insertBeforeUnit } from './block-ends.ts'
import { keepOrder } from './block-order.ts'
import { MARKER } from './blocks.ts'
import type { FormatWriter } from './format-writer.ts'
import { byAge } from './formats.ts'
import { INSIDE, REMOVED } from './names.ts'

/** Turns deleted but still visible blocks into normal ones, so that a text edit cannot hide or split them. */
export function reviveBlocks(writer: FormatWriter, first: number, end: number): void {
  const { index } = writer
  if (index.blocks(first, end).some(({ isLoose }) => isLoose))
    keepOrder(writer, () => restoreMarkers(writer, first, end))
  const blocks = index.blocks(first, end)
  undelete(writer, (start) => blocks.some(({ from, to }) => start >= from - 1 && start < to))
}

/** Removes the deletion formats that have grown over text in a range. An edit there could make them split a block. */
export function undelete(writer: FormatWriter, isInRange: (start: number) => boolean): void {
  for (const format of writer.index.rare) {
    const { name, from, to } = format
    if (name === REMOVED && from < to && isInRange(from)) writer.remove(format)
  }
}

/** Restores the start markers of deleted blocks that others have typed in. */
export function restoreMarkers(writer: FormatWriter, first: number, end: number): void {
  const { index } = writer
  const loose = index.blocks(first, end).filter(({ isLoose }) => isLoose)
  for (const { from, to, inside = null } of loose.sort((a, b) => b.from - a.from)) {
    const deletions = index.rare.filter((each) => each.name === REMOVED && each.from === from && each.to > from)
    insertBeforeUnit(writer.text, from, MARKER)
    // Shorten the deletion formats but keep them: concurrent text may still arrive in the preceding deleted blocks.
    for (const format of deletions.sort(byAge)) writer.shorten(format, from)
    writer.write({ name: INSIDE, value: inside, from, to: to + 1 })
  }
}
