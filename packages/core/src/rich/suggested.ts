/** Where suggestions are. What is only suggested is no part of the text yet. */
import { pushTo } from '../lists.ts'
import type { Text } from '../types/text.ts'
import { type Block, MARKER, type Run } from './blocks.ts'
import type { Format } from './formats.ts'
import { addRun, type Range } from './runs.ts'

/** The parts of a text that are suggested for insertion or deletion, in order. @param kind what the names of the formats begin with. */
export function suggestedRanges(formats: readonly Format[], kind: string): Range[] {
  const byName = new Map<string, Format[]>()
  for (const format of formats) if (format.name.startsWith(kind)) pushTo(byName, format.name, format)
  return joinRanges([...byName.values()].flatMap(rangesOf))
}

/** Where formats of one name show. What was cleared stays so, also if somebody extends the suggestion at the same time. */
export function rangesOf(formats: readonly Format[]): Range[] {
  const borders = [...new Set(formats.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b)
  const ranges = borders.slice(0, -1).flatMap((start, i): Range[] => {
    const end = borders[i + 1] as number
    const here = formats.filter(({ from, to }) => from <= start && to >= end)
    return here.length === 0 || here.some(({ value }) => value === null) ? [] : [{ start, end }]
  })
  return joinRanges(ranges)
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

/** A block with the place of its text. */
interface Placed extends Block {
  readonly from: number
  readonly to: number
}

/** The blocks as they would be without some of their text. A block is joined to the one before it in the text with the border between them. */
export function leaveOut(text: Text, blocks: readonly Placed[], ranges: readonly Range[]): readonly Block[] {
  if (ranges.length === 0) return blocks
  // Text that somebody has written in a deleted block makes a block by itself, without a border before it.
  const isLoose = ({ from }: Placed): boolean => from > 0 && text.slice(from - 1, from) !== MARKER
  const left = new Map<Placed, Block>()
  let into: Placed | undefined
  // Blocks that were moved show in another order.
  for (const block of [...blocks].sort((a, b) => a.from - b.from)) {
    const near = ranges.filter(({ start, end }) => start <= block.to && end >= block.from)
    const isOut = (unit: number): boolean => near.some(({ start, end }) => start <= unit && end > unit)
    if (!into || isLoose(block) || !isOut(block.from - 1)) into = block
    const runs: Run[] = [...(left.get(into)?.runs ?? [])]
    let at = block.from
    for (const run of block.runs) {
      const units = near.length === 0 ? run.text : run.text.replace(/[\s\S]/g, (unit, i) => (isOut(at + i) ? '' : unit))
      if (units !== '') addRun(runs, { ...run, text: units })
      at += run.text.length
    }
    left.set(into, { ...into, runs })
  }
  return blocks.flatMap((block) => {
    const made = left.get(block)
    return !made || (made.runs.length === 0 && isLoose(block)) ? [] : [made]
  })
}
