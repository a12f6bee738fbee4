/**
 * Text typed at the end of a block and a concurrently appended block would share a position and be ordered by actor id.
 * To prevent this, each block ends with a tombstone: text goes before it, and new blocks go after it.
 */
import { unrecorded } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import type { Text } from '../types/text.ts'
import { MARKER } from './blocks.ts'
import type { FormatIndex } from './format-index.ts'
import { PLACE } from './names.ts'
import { hiddenAt, sideOf, unitAt } from './units.ts'

const isBlockEnd = (text: Text, position: number): boolean =>
  position === text.length || text.slice(position, position + 1) === MARKER

/** Returns the last tombstone of the block ending at `position`, ignoring move targets and deleted blocks. */
export function endUnitAt(
  { text, rare, anchors }: Pick<FormatIndex, 'text' | 'rare' | 'anchors'>,
  position: number,
): number | undefined {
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

/** Inserts after the tombstones at a position, so that concurrent insertions among them come before the new text. */
export function insertBeforeUnit(text: Text, position: number, units: string): void {
  const [, last] = [...hiddenAt(text, position)].at(-1) ?? []
  if (last === undefined) text.insert(position, units)
  else text[$.insertBehindSlot](last, units, units.length)
}

/** Adds a closing tombstone to each block that ends inside or directly after the inserted text. */
export function closeBlocks(text: Text, position: number, units: string): void {
  if (isReproducible(text)) return
  let end = position - 1
  for (const [i, line] of units.split(MARKER).entries()) {
    end += line.length + 1
    if (isBlockEnd(text, end) && (i > 0 || hiddenAt(text, end).next().done)) addHidden(text, undefined, end)
  }
}

/**
 * Inserts a tombstone after the character `behind`, or else at `position`, and returns its id.
 * @param use called with the position of the new character before it is deleted.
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
  // No visible position changes, so the index does not need to be notified.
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
