/** Inserts typed text so that it inherits the right formats. */
import { dotActor, dotCounter } from '../causality/dot.ts'
import { formatElementId } from '../kernel/lists/element-id.ts'
import * as $ from '../kernel/members.ts'
import type { Text } from '../types/text.ts'
import { endUnitAt } from './block-ends.ts'
import { MARKER } from './blocks.ts'
import type { FormatWriter } from './format-writer.ts'
import type { Format } from './formats.ts'
import { isMark, isSuggestedText, REMOVED } from './names.ts'
import type { RichIndex } from './rich-index.ts'
import { unitAt } from './units.ts'

interface Typing {
  /** The format name of the suggestion that the text belongs to. */
  readonly suggestion?: string
  /** Whether the caller overwrites all formats of the new blocks, which makes inherited formats irrelevant. */
  readonly isReformatted?: boolean
}

/**
 * Inserts text without extending a preceding link or other non-growing mark. If the mark's last characters are deleted,
 * the text goes after their tombstones. If several marks end at different tombstones, or inside a deleted block,
 * the marks are cleared from the new text instead. Other enclosing suggestions are cleared from it too.
 */
export function typeAt(
  formats: FormatWriter,
  position: number,
  units: string,
  { suggestion, isReformatted }: Typing = {},
): void {
  const { index } = formats
  const here = index.formats.over(position, position).filter(({ name }) => name !== suggestion)
  const ended = here.filter((format) => endsBefore(index, format, position))
  const [unit, another] = new Set(ended.map(endUnit))
  const isLoose = another !== undefined || here.some(({ name }) => name === REMOVED)
  const around = here.filter(({ name, from, to }) => isSuggestedText(name) && from < position && to > position)
  const inherits = !isReformatted && here.some((format) => hasHiddenBorder(index.text, format, position))
  insertUnits(index, position, units, isLoose ? undefined : unit, inherits)
  const left = new Set([...(isLoose ? ended : []), ...around].map(({ name }) => name))
  if (left.size === 0) return
  const to = position + units.length
  formats.writeAll(Array.from(left, (name) => ({ name, value: null, from: clearedFrom(here, name, position), to })))
}

/** Whether a format starts or ends on a tombstone at `position`, so that the exact insertion point matters. */
function hasHiddenBorder(
  { units: { sequence } }: Text,
  { name, begin, end, from, to }: Format,
  position: number,
): boolean {
  const isHidden = (anchor: Format['end']): boolean => {
    if (typeof anchor !== 'object') return false
    const id = [dotActor(anchor.unit), dotCounter(anchor.unit)] as const
    return sequence.has(...id) && !sequence.isVisible(...id)
  }
  return name !== REMOVED && from < to && ((from === position && isHidden(begin)) || (to === position && isHidden(end)))
}

/** Inserts at a position, or after the tombstone `behind`. New blocks go after the block's closing tombstone. */
export function insertUnits(
  index: RichIndex,
  position: number,
  units: string,
  behind?: number,
  staysTogether = false,
): void {
  const { text } = index
  const insert = (unit: number | undefined, part: string): void => {
    if (unit === undefined) text.insert(position, part)
    else if (part !== '') text.insertAfter(formatElementId(text[$.place].site, unit), part)
  }
  const border = units.indexOf(MARKER)
  const end = border < 0 || staysTogether ? undefined : endUnitAt(index, position)
  if (end !== undefined) insert(end, units.slice(border))
  insert(behind, end === undefined ? units : units.slice(0, border))
}

/** Returns the start of the range to clear. Continued typing in a suggestion extends the previous cleared range. */
function clearedFrom(here: readonly Format[], name: string, position: number): number {
  const isBefore = (format: Format): boolean => format.name === name && format.value === null && format.to === position
  return isSuggestedText(name) ? (here.find(isBefore)?.from ?? position) : position
}

/** Whether a non-growing mark ends on a tombstone at `position`. */
function endsBefore({ text }: RichIndex, format: Format, position: number): boolean {
  const unit = endUnit(format)
  const isInline = isMark(format.name) || isSuggestedText(format.name)
  if (unit === undefined || !isInline || format.to !== position || format.from === position) return false
  return position === 0 || unitAt(text, position - 1) !== unit
}

/** Returns the id of the last character of a non-growing mark. */
const endUnit = ({ end }: Format): number | undefined => (typeof end === 'object' && end.isEnd ? end.unit : undefined)
