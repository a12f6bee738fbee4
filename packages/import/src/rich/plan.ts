/** Turns matched blocks into the moves, insertions, deletions and edits that an editor would write. */
import { textDifference } from '@joinery/core'
import {
  type BlockGap,
  canonicalJson,
  type PlannedWrite,
  removalOf,
  reordering,
  textChanges,
  toUnits,
} from '@joinery/core/internal'
import type { Origins } from './match.ts'
import { isInTable, type SourceBlock } from './outline.ts'

type Blocks = readonly SourceBlock[]

/** The old blocks `[first, end)` become the new blocks `[from, to)`. */
interface Stretch {
  first: number
  end: number
  from: number
  to: number
}

export function planOf(before: Blocks, after: Blocks, origins: Origins): Required<PlannedWrite>['plan'] {
  const pairs = [...origins].sort(([a], [b]) => a - b)
  const kept = pairs.map(([, origin]) => origin)
  const { reorder, order } = reordering(before.length, kept)
  const old = order.map((i) => before[i] as SourceBlock)
  const places = new Map(order.map((i, place) => [i, place]))
  const stretches = pairs.map(([from, origin]) => {
    const first = places.get(origin) as number
    return { first, end: first + 1, from, to: from + 1 }
  })
  const last = { first: old.length, end: old.length, from: after.length, to: after.length }
  let previous = { first: 0, end: 0, from: 0, to: 0 }
  const gaps = [...stretches, last].flatMap((stretch, i, all) => {
    const next = all[i + 1]
    if (next !== undefined) addSplitsAndJoins(old, after, [previous, stretch, next])
    const between = gapsBetween(old, after, previous, stretch)
    previous = stretch
    return next === undefined ? between : [...between, ...editsOf(old, after, stretch)]
  })
  // At one position, gaps are applied in order. New blocks go first, so that appended text lands before them.
  return { reorder, gaps: gaps.reverse(), moves: [] }
}

/** Extends a pair of blocks over unmatched neighbours that have received its text, or have given it theirs. */
function addSplitsAndJoins(old: Blocks, after: Blocks, [previous, stretch, next]: [Stretch, Stretch, Stretch]): void {
  const [was, now] = [old[stretch.first], after[stretch.from]] as [SourceBlock, SourceBlock]
  const { start, end } = textDifference(was.units, now.units)
  const isPartOf = (whole: SourceBlock, sibling: SourceBlock, part: SourceBlock): boolean => {
    if (isInTable(part) !== isInTable(sibling)) return false
    if (isInTable(part) && part.inside.at(-1)?.ref !== sibling.inside.at(-1)?.ref) return false
    const moved = whole.units.slice(start, whole.units.length - end).trim()
    const own = part.units.replace(/^[\s\p{P}]+|[\s\p{P}]$/gu, '')
    return moved !== '' && own !== '' && (moved.includes(own) || (own.includes(moved) && 2 * moved.length > own.length))
  }
  const isSplit = (i: number) => i >= previous.to && i < next.from && isPartOf(was, now, after[i] as SourceBlock)
  const isJoined = (i: number) => i >= previous.end && i < next.first && isPartOf(now, was, old[i] as SourceBlock)
  while (isSplit(stretch.from - 1)) stretch.from -= 1
  while (isSplit(stretch.to)) stretch.to += 1
  while (isJoined(stretch.first - 1)) stretch.first -= 1
  while (isJoined(stretch.end)) stretch.end += 1
}

function gapsBetween(old: Blocks, after: Blocks, { end, to }: Stretch, { first, from }: Stretch): BlockGap[] {
  const removals = old.slice(end, first).map((block, i) => removalOf(block, end + i))
  const wanted = after.slice(to, from).map(({ units }) => units)
  return wanted.length === 0 ? removals : [...removals, { first, end: first, wanted, isApart: true }]
}

function editsOf(old: Blocks, after: Blocks, { first, end, from, to }: Stretch): BlockGap[] {
  if (end - first > 1 || to - from > 1) {
    return [{ first, end, wanted: after.slice(from, to).map(({ units }) => units), isRewritten: true }]
  }
  const [was, now] = [old[first], after[from]] as [SourceBlock, SourceBlock]
  const spell = embedSpeller(was.units + now.units)
  let shift = 0
  return textChanges(spell(was), spell(now)).map(({ at, count, inserted: { length } }) => {
    const rest = was.units.slice(at + count)
    const wanted = was.units.slice(0, at) + now.units.slice(at + shift, at + shift + length) + rest
    shift += length - count
    return { first, end, wanted: [wanted], kept: { start: at, end: rest.length } }
  })
}

/** Spells each distinct embed as a character that `text` lacks, so that a diff tells embeds apart. */
function embedSpeller(text: string): (block: SourceBlock) => string {
  const letters = new Map<string, string>()
  // Each Han character counts as a word.
  let code = 0x3400
  const letterOf = (embed: string): string => {
    while (!letters.has(embed)) {
      const letter = String.fromCharCode(code++)
      if (!text.includes(letter)) letters.set(embed, letter)
    }
    return letters.get(embed) as string
  }
  return ({ runs }) =>
    runs.map((run) => (run.embed ? letterOf(canonicalJson({ ...run.embed })) : toUnits(run.text))).join('')
}
