/** Locates suggestions, and computes the text without the suggested content. */

import { isObject } from '../codec/json-shapes.ts'
import { firstWhere, pushTo } from '../lists.ts'
import type { Block, Run } from './blocks.ts'
import type { FormatIndex } from './format-index.ts'
import type { Format } from './formats.ts'
import { membersOf } from './merge/attributes.ts'
import { INSERTED, STRUCK } from './names.ts'
import { addRun, type Range } from './runs.ts'
import { deletesFirst } from './stored-blocks.ts'
import { type Axis, isTable, readAxis } from './tables/grid.ts'

/** Returns the sorted ranges of suggested insertions or deletions. @param kind the prefix of the format names. */
export function suggestedRanges(formats: readonly Format[], kind: string): Range[] {
  return joinRanges(byName(formats, kind).flatMap(rangesOf))
}

/** Returns the suggested deletions that are paired with a pending insertion, as in a replaced word. */
export function replacedBySuggestions(formats: readonly Format[]): Format[] {
  const open = byName(formats, INSERTED).filter((group) => rangesOf(group).length > 0)
  const names = new Set(open.flat().map(({ name }) => STRUCK + name.slice(1)))
  return formats.filter(({ name }) => names.has(name))
}

function byName(formats: readonly Format[], kind: string): Format[][] {
  const groups = new Map<string, Format[]>()
  for (const format of formats) if (format.name.startsWith(kind)) pushTo(groups, format.name, format)
  return [...groups.values()]
}

/** A pending suggestion to insert or delete whole cells. */
export interface SuggestedCells {
  readonly ranges: readonly Range[]
  /** Whether the cells form rows or columns, if the suggestion records that. */
  readonly axis: Axis | undefined
}

export function suggestedCells(formats: readonly Format[], kind: string): SuggestedCells[] {
  return byName(formats, kind).flatMap((group) => {
    const cells = group.map(({ value }) => membersOf(value).cells).find(isObject)
    const ranges = cells ? rangesOf(group) : []
    if (!cells || ranges.length === 0) return []
    return { ranges: cells.hasFirst ? [{ start: -1, end: 0 }, ...ranges] : ranges, axis: readAxis(cells.axis) }
  })
}

/** Returns the ranges covered by formats of one name. Clearing a range wins over concurrently extending it. */
export function rangesOf(formats: readonly Format[]): Range[] {
  const joined = (isCleared: boolean): Range[] =>
    joinRanges(
      formats.flatMap(({ value, from, to }) =>
        (value === null) === isCleared && from < to ? { start: from, end: to } : [],
      ),
    )
  const cleared = joined(true)
  return joined(false).flatMap((range) => without(range, cleared))
}

/** Subtracts `others`, which must be sorted and disjoint, from a range. */
export function without({ start, end }: Range, others: readonly Range[]): Range[] {
  const left: Range[] = []
  let at = start
  for (let i = firstWhere(others.length, (k) => (others[k] as Range).end > start); at < end; i += 1) {
    const other = others[i] ?? { start: end, end }
    if (other.start > at) left.push({ start: at, end: Math.min(other.start, end) })
    at = other.end
  }
  return left
}

/** Sorts ranges, and merges those that overlap or touch. */
export function joinRanges(ranges: readonly Range[]): Range[] {
  const joined: Range[] = []
  for (const { start, end } of ranges.toSorted((a, b) => a.start - b.start)) {
    const last = joined.at(-1)
    if (!last || last.end < start) joined.push({ start, end })
    else joined[joined.length - 1] = { start: last.start, end: Math.max(last.end, end) }
  }
  return joined
}

export const covers = (ranges: readonly Range[], unit: number): boolean =>
  ranges.some(({ start, end }) => start <= unit && end > unit)

/** A block with its range in the stored text. */
interface Placed extends Block {
  readonly from: number
  readonly to: number
}

/**
 * Returns the block boundaries to keep when `ranges` are deleted. Without them, the following text would merge into an
 * image, horizontal rule or table. This happens when other users have typed in a suggested block.
 */
export function neededBorders(blocks: readonly Placed[], ranges: readonly Range[]): Range[] {
  let before: Placed | undefined
  return blocks
    .toSorted((a, b) => a.from - b.from)
    .flatMap((block) => {
      const { from, to } = block
      const isOut = covers(ranges, from - 1)
      const isNeeded =
        isOut && before && isClosedTo(before, block) && without({ start: from, end: to }, ranges).length > 0
      if (!isOut || isNeeded) before = block
      return isNeeded ? { start: from - 1, end: from } : []
    })
}

/** Whether a block cannot take text. Empty blocks of unknown types are assumed to be images or horizontal rules. */
const isClosedTo = ({ type, runs, inside }: Block, block: Block): boolean =>
  (runs.length === 0 && type !== block.type && !/paragraph|heading|code/i.test(type)) ||
  (inside.some(isTable) && !block.inside.some(isTable))

/**
 * Returns the blocks with the text in `ranges` removed. A block that loses its marker joins the previous stored block,
 * unless it is in a suggested cell.
 */
export function leaveOut(
  { rare }: FormatIndex,
  blocks: readonly Placed[],
  ranges: readonly Range[],
  suggested: readonly SuggestedCells[],
): readonly Block[] {
  if (ranges.length === 0) return blocks
  const cells = suggested.flatMap((each) => each.ranges)
  // Text typed in a deleted block forms a separate block, which has no start marker.
  const ends = new Set(blocks.map(({ to }) => to))
  const isLoose = ({ from, to }: Placed): boolean => covers(cells, from - 1) || (from < to && ends.has(from))
  const needed = neededBorders(blocks, ranges)
  const left = new Map<Placed, Block>()
  let into: Placed | undefined
  // Iterate in stored order, which differs from the display order if blocks were moved.
  for (const block of blocks.toSorted((a, b) => a.from - b.from)) {
    const near = ranges.filter(({ start, end }) => start <= block.to && end >= block.from)
    const isOut = (unit: number): boolean => covers(near, unit)
    if (!into || isLoose(block) || !isOut(block.from - 1) || covers(needed, block.from - 1)) into = block
    const runs: Run[] = [...(left.get(into)?.runs ?? [])]
    let at = block.from
    for (const run of block.runs) {
      const units = near.length === 0 ? run.text : run.text.replace(/[\s\S]/g, (unit, i) => (isOut(at + i) ? '' : unit))
      if (units !== '') addRun(runs, { ...run, text: units })
      at += run.text.length
    }
    left.set(into, { ...into, runs })
  }
  const hidesFirst = left.size > 1 && rare.some(deletesFirst)
  return blocks.flatMap((block) => {
    const made = left.get(block)
    return !made || (made.runs.length === 0 && (isLoose(block) || (block.from === 0 && hidesFirst))) ? [] : [made]
  })
}
