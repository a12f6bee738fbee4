/** Inserts text where somebody types it. */
import { formatElementId } from '../kernel/element-id.ts'
import * as $ from '../kernel/members.ts'
import type { FormatWriter } from './format-writer.ts'
import type { Format } from './formats.ts'
import { isMark, isSuggestedText, REMOVED } from './names.ts'
import type { RichIndex } from './rich-index.ts'
import { unitAt } from './units.ts'

/**
 * Text typed behind a link does not belong to it, also where the last letters of the link were deleted: then it is inserted behind these, at which the link
 * ends. If several marks end at different ones, or the letters were in a block that was deleted, the marks are taken from the text instead. They are also taken
 * from what is typed within a suggestion, and no part of it.
 * @param suggestion the one that the text belongs to.
 */
export function typeAt(
  index: RichIndex,
  formats: FormatWriter,
  position: number,
  units: string,
  suggestion?: string,
): void {
  const { text } = index
  const here = index.formats.over(position, position).filter(({ name }) => name !== suggestion)
  const ended = here.filter((format) => endsBefore(index, format, position))
  const [unit, another] = new Set(ended.map(endUnit))
  const isLoose = another !== undefined || here.some(({ name }) => name === REMOVED)
  const around = here.filter(({ name, from, to }) => isSuggestedText(name) && from < position && to > position)
  if (unit === undefined || isLoose) text.insert(position, units)
  else text.insertAfter(formatElementId(text[$.place].site, unit), units)
  const left = new Set([...(isLoose ? ended : []), ...around].map(({ name }) => name))
  if (left.size === 0) return
  const to = position + units.length
  formats.writeAll(Array.from(left, (name) => ({ name, value: null, from: clearedFrom(here, name, position), to })))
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
