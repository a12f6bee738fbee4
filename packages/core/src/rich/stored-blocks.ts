/** Converts a line of the stored text, and the formats that cover it, into blocks. */
import type { JsonValue } from '../codec/json.ts'
import type { Text } from '../types/text.ts'
import { type Attributes, PARAGRAPH, type Run } from './blocks.ts'
import type { Format } from './formats.ts'
import { overlooks } from './merge/empty-blocks.ts'
import { BLOCK, INSIDE, MARKS, PLACE, REMOVED, TYPE } from './names.ts'
import { runsOf } from './runs.ts'
import { yieldsTo } from './tables/in-table.ts'
import { hiddenAt } from './units.ts'

/** A block, with its range in the stored text. */
export interface StoredBlock {
  readonly from: number
  readonly to: number
  readonly type: string
  readonly attrs: Attributes
  /** The id of the innermost container. */
  readonly inside: string | undefined
  readonly runs: readonly Run[]
  /** Whether the block lacks a start marker because it was deleted while another user was typing in it. */
  readonly isLoose: boolean
  /** For a moved block, the anchor at which it is displayed. */
  readonly place: JsonValue | undefined
}

/** A line's cached blocks, and the line's start position when they were computed. */
export interface Content {
  readonly start: number
  readonly blocks: readonly StoredBlock[]
}

export const deletesFirst = ({ name, from }: Format): boolean => name === REMOVED && from < 0

/** Returns a line's block, plus one for each deleted block that has new text. @param formats sorted oldest first. */
export function readLine(text: Text, start: number, end: number, formats: readonly Format[]): StoredBlock[] {
  const cuts = new Map<number, Format>()
  for (const format of formats) {
    const { name, value, from, to } = format
    if (name !== REMOVED || from < start || from >= Math.min(to, end)) continue
    // If several adjacent blocks are deleted, surviving text belongs to the nearest block that starts before it.
    const other = cuts.get(from)
    if (value === null || !other || hiddenBefore(text, format) > hiddenBefore(text, other)) cuts.set(from, format)
  }
  // Text at the start of a line forms a separate block only if the deletion specifies a container.
  const isFirstDeleted = start === 0 && formats.some(deletesFirst)
  const first = start === 0 && !isFirstDeleted && cuts.has(0) ? headAt(-1, formats) : undefined
  // Another type of block may be one that cannot hold text.
  const takesText = first?.type === PARAGRAPH && !first.inside
  if (typeof cuts.get(start)?.value !== 'string' || takesText) cuts.delete(start)
  const borders = [start, ...[...cuts.keys()].sort((a, b) => a - b), end]
  const blocks = borders.slice(0, -1).map((from, i) => {
    const to = borders[i + 1] as number
    const isLoose = i > 0
    const head = isLoose ? headAt(from, formats, cuts.get(from)?.value) : headAt(from - 1, formats)
    return { from, to, isLoose, ...head, runs: runsOf(text, from, to, formats) }
  })
  // A deleted first block is hidden while it is empty.
  return cuts.has(0) && isFirstDeleted ? blocks.slice(1) : blocks
}

/** Returns the index of a format's start anchor among the tombstones at `from`, or -1 if it is not one of them. */
function hiddenBefore(text: Text, { begin, from }: Format): number {
  let count = 0
  for (const [first, last] of hiddenAt(text, from)) {
    if (begin !== 'start' && begin.unit >= first && begin.unit <= last) return count + begin.unit - first
    count += last - first + 1
  }
  return -1
}

/** Reads a block's properties at its marker. For a deleted block, a string `home` overrides the container id. */
function headAt(
  marker: number,
  formats: readonly Format[],
  home?: JsonValue,
): Pick<StoredBlock, 'type' | 'attrs' | 'inside' | 'place'> {
  const found: Record<string, JsonValue> = {}
  const shown: Record<string, Format> = {}
  for (const format of formats) {
    const { name, value, from, to } = format
    if (from > marker || to <= marker) continue
    if (name === INSIDE || name === TYPE) {
      if ((name === TYPE ? overlooks : yieldsTo)(format, shown[name])) continue
      shown[name] = format
    }
    if (name !== PLACE && name !== MARKS && !name.startsWith(BLOCK)) continue
    if (value === null) delete found[name]
    else found[name] = value
  }
  if (typeof home === 'string') found[INSIDE] = home
  const { [TYPE]: type = PARAGRAPH, [INSIDE]: inside, [PLACE]: place, ...rest } = found
  const attrs = Object.entries(rest).map(([name, value]) => [name === MARKS ? name : name.slice(BLOCK.length), value])
  return {
    type: `${type}`,
    attrs: Object.fromEntries(attrs),
    inside: typeof inside === 'string' ? inside : undefined,
    place,
  }
}
