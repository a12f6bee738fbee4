/** Inserts text where somebody types it. */
import { dotActor, dotCounter } from '../causality/dot.ts'
import { formatElementId } from '../kernel/element-id.ts'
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
  /** The one that the text belongs to. */
  readonly suggestion?: string
  /** Whether the caller writes all formats of new blocks, so that it does not matter which they inherit. */
  readonly isReformatted?: boolean
}

/**
 * Text typed behind a link does not belong to it, also where the last letters of the link were deleted: then it is inserted behind these, at which the link
 * ends. If several marks end at different ones, or the letters were in a block that was deleted, the marks are taken from the text instead. They are also taken
 * from what is typed within a suggestion, and no part of it.
 */
export function typeAt(
  index: RichIndex,
  formats: FormatWriter,
  position: number,
  units: string,
  { suggestion, isReformatted }: Typing = {},
): void {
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

/** Whether it depends on its place among the hidden units at a position that new text has a format. */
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

/** Inserts at a position, or behind a hidden unit there. New blocks go behind the hidden end of the one before. */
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

/** Typing goes on where the suggestion was cleared: then one range is enough. */
function clearedFrom(here: readonly Format[], name: string, position: number): number {
  const isBefore = (format: Format): boolean => format.name === name && format.value === null && format.to === position
  return isSuggestedText(name) ? (here.find(isBefore)?.from ?? position) : position
}

/** Whether a mark that does not grow ends at a position, behind units that were deleted. */
function endsBefore({ text }: RichIndex, format: Format, position: number): boolean {
  const unit = endUnit(format)
  const isInline = isMark(format.name) || isSuggestedText(format.name)
  if (unit === undefined || !isInline || format.to !== position || format.from === position) return false
  return position === 0 || unitAt(text, position - 1) !== unit
}

/** The last unit of a mark that does not grow. */
const endUnit = ({ end }: Format): number | undefined => (typeof end === 'object' && end.isEnd ? end.unit : undefined)
