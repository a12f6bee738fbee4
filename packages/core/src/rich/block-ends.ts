/**
 * Text typed at the end of a block and a block added behind it would be inserted at one place, where the ids of their
 * authors decide the order. So a block ends with a hidden unit: text goes before it, and new blocks go behind it.
 */
import { unrecorded } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Text } from '../types/text.ts'
import { MARKER } from './blocks.ts'
import type { FormatIndex } from './format-index.ts'
import { PLACE } from './names.ts'
import { hiddenAt, isReproducible, sideOf, unitAt } from './units.ts'

const isBlockEnd = (text: Text, position: number): boolean =>
  position === text.length || text.slice(position, position + 1) === MARKER

/** The last hidden unit of the block that ends at a position. Slots and deleted blocks are not part of it. */
export function endUnitAt({ text, rare, anchors }: FormatIndex, position: number): number | undefined {
  if (!isBlockEnd(text, position) || isReproducible(text)) return undefined
  const foreign = rare.flatMap(({ name, value, key, begin }) => {
    const anchor = name === PLACE ? anchors.read(value, key) : begin
    return typeof anchor === 'object' ? anchor.unit : []
  })
  let end: number | undefined
  for (const [first, last] of hiddenAt(text, position)) {
    const stop = foreign.reduce((least, unit) => (unit >= first && unit < least ? unit : least), last + 1)
    if (stop > first) end = stop - 1
    if (stop <= last) break
  }
  return end
}

/** Inserts behind the hidden units at a position, so that nothing that others insert among these comes between. */
export function insertBeforeUnit(text: Text, position: number, units: string): void {
  const [, last] = [...hiddenAt(text, position)].at(-1) ?? []
  if (last === undefined) text.insert(position, units)
  else text[$.insertBehindSlot](last, units, units.length)
}

/** Gives a hidden unit to the blocks that end in or behind some inserted units. */
export function closeBlocks(text: Text, position: number, units: string): void {
  if (isReproducible(text)) return
  let end = position - 1
  for (const [i, line] of units.split(MARKER).entries()) {
    end += line.length + 1
    if (isBlockEnd(text, end) && (i > 0 || hiddenAt(text, end).next().done)) addHidden(text, undefined, end)
  }
}

/**
 * Adds a unit that never shows: behind a known one, or at a position.
 * @param use is called with its position before it is hidden.
 */
export function addHidden(
  text: Text,
  behind: number | undefined,
  position: number,
  use?: (at: number) => void,
): number {
  const { site } = text[$.place]
  const { patches } = site
  const { observer } = text
  let unit = 0
  site.patches = undefined
  // No position changes, so the index need not follow.
  if (!use) text.observer = undefined
  try {
    unrecorded(text, () => {
      unit = text[$.insertBehindSlot](behind ?? (position > 0 ? unitAt(text, position - 1) : undefined), ' ', 1)
      const at = sideOf(text, unit, false) as number
      use?.(at)
      text.delete(at, 1)
    })
    return unit
  } finally {
    site.patches = patches
    text.observer = observer
  }
}
