/** Reads the blocks that a line of the text holds. */
import type { JsonValue } from '../codec/json.ts'
import type { Text } from '../types/text.ts'
import { type Attributes, PARAGRAPH, type Run } from './blocks.ts'
import type { Format } from './formats.ts'
import { BLOCK, INSIDE, PLACE, REMOVED, TYPE } from './names.ts'
import { runsOf } from './runs.ts'

/** A block as it is stored: between two units of the text. */
export interface StoredBlock {
  readonly from: number
  readonly to: number
  readonly type: string
  readonly attrs: Attributes
  /** The id of the innermost container. */
  readonly inside: string | undefined
  readonly runs: readonly Run[]
  /** Whether this is text written in a block that others deleted: it has no marker of its own. */
  readonly isLoose: boolean
  /** Where it shows, if somebody has moved it. */
  readonly place: JsonValue | undefined
}

/** What is known of a line, and where it was then. */
export interface Content {
  readonly start: number
  readonly blocks: readonly StoredBlock[]
}

/** The block of a line, or several where others have written in deleted ones. @param formats the oldest first. */
export function readLine(text: Text, start: number, end: number, formats: readonly Format[]): StoredBlock[] {
  const cuts = new Map<number, JsonValue>()
  for (const { name, value, from, to } of formats) {
    if (name !== REMOVED || from < start || from >= Math.min(to, end)) continue
    // Of several deleted neighbours, the text is in the one that was deleted first.
    if (value === null || !cuts.has(from)) cuts.set(from, value)
  }
  // Behind an empty block, only a deletion that names a container says that the text has no marker yet.
  if (start === 0 || typeof cuts.get(start) !== 'string') cuts.delete(start)
  const borders = [start, ...[...cuts.keys()].sort((a, b) => a - b), end]
  return borders.slice(0, -1).map((from, i) => {
    const to = borders[i + 1] as number
    const isLoose = i > 0
    const head = isLoose ? headAt(from, formats, cuts.get(from)) : headAt(from - 1, formats)
    return { from, to, isLoose, ...head, runs: runsOf(text, from, to, formats) }
  })
}

/** What a marker says of its block. @param home what its deletion says, which may name another container. */
function headAt(
  marker: number,
  formats: readonly Format[],
  home?: JsonValue,
): Pick<StoredBlock, 'type' | 'attrs' | 'inside' | 'place'> {
  const found: Record<string, JsonValue> = {}
  for (const { name, value, from, to } of formats) {
    if (from > marker || to <= marker) continue
    if (name !== PLACE && !name.startsWith(BLOCK)) continue
    if (value === null) delete found[name]
    else found[name] = value
  }
  if (typeof home === 'string') found[INSIDE] = home
  const { [TYPE]: type = PARAGRAPH, [INSIDE]: inside, [PLACE]: place, ...rest } = found
  const attrs = Object.entries(rest).map(([name, value]) => [name.slice(BLOCK.length), value])
  return {
    type: `${type}`,
    attrs: Object.freeze(Object.fromEntries(attrs)),
    inside: typeof inside === 'string' ? inside : undefined,
    place,
  }
}
