/** Where suggestions are. What is only suggested is no part of the text yet. */

import { isObject } from '../codec/json-shapes.ts'
import { pushTo } from '../lists.ts'
import { firstWhere } from '../search.ts'
import type { Block, Run } from './blocks.ts'
import type { FormatIndex } from './format-index.ts'
import type { Format } from './formats.ts'
import { membersOf } from './merge/attributes.ts'
import { INSERTED, STRUCK } from './names.ts'
import { addRun, type Range } from './runs.ts'
import { deletesFirst } from './stored-blocks.ts'
import { type Axis, isTable, readAxis } from './tables/grid.ts'

/** The parts of a text that are suggested for insertion or deletion, in order. @param kind what the names of the formats begin with. */
export function suggestedRanges(formats: readonly Format[], kind: string): Range[] {
  return joinRanges(byName(formats, kind).flatMap(rangesOf))
}

/** The suggested deletions that belong to an open insertion, as the old word of a replacement does. */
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

/** An open suggestion of whole cells. */
export interface SuggestedCells {
  readonly ranges: readonly Range[]
  /** Whether they are rows or columns, if that is stored. */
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

/** Where formats of one name show. What was cleared stays so, also if somebody extends the suggestion at the same time. */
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

/** The parts of a range that are in none of others, which are in order and do not overlap. */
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

/** The same in order, with those that touch each other as one. */
export function joinRanges(ranges: readonly Range[]): Range[] {
  const joined: Range[] = []
  for (const { start, end } of [...ranges].sort((a, b) => a.start - b.start)) {
    const last = joined.at(-1)
    if (!last || last.end < start) joined.push({ start, end })
    else joined[joined.length - 1] = { start: last.start, end: Math.max(last.end, end) }
  }
  return joined
}

export const covers = (ranges: readonly Range[], unit: number): boolean =>
  ranges.some(({ start, end }) => start <= unit && end > unit)

/** A block with the place of its text. */
interface Placed extends Block {
  readonly from: number
  readonly to: number
}

/**
 * The borders within some ranges that stay when these are deleted, because the text behind them would otherwise join
 * an image, a rule or a table. Others may have typed it in a block that was suggested.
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

/** The text has no schema, so an empty block of any other type than these is taken for an image or a rule. */
const isClosedTo = ({ type, runs, inside }: Block, block: Block): boolean =>
  (runs.length === 0 && type !== block.type && !/paragraph|heading|code/i.test(type)) ||
  (inside.some(isTable) && !block.inside.some(isTable))

/**
 * The blocks as they would be without some of their text. A block without its marker joins the one stored before it,
 * unless it is in `cells`.
 */
export function leaveOut(
  { rare }: FormatIndex,
  blocks: readonly Placed[],
  ranges: readonly Range[],
  suggested: readonly SuggestedCells[],
): readonly Block[] {
  if (ranges.length === 0) return blocks
  const cells = suggested.flatMap((each) => each.ranges)
  // Text that somebody has written in a deleted block makes a block by itself, without a border before it.
  const ends = new Set(blocks.map(({ to }) => to))
  const isLoose = ({ from, to }: Placed): boolean => covers(cells, from - 1) || (from < to && ends.has(from))
  const needed = neededBorders(blocks, ranges)
  const left = new Map<Placed, Block>()
  let into: Placed | undefined
  // Blocks that were moved show in another order.
  for (const block of [...blocks].sort((a, b) => a.from - b.from)) {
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
