/** Writes a whole plain text as the edits that lead to it, so that what stays the same keeps the edits of others. */
import { type Block, type Text, textDifference } from '@joinery/core'
import { isWellFormed } from '@joinery/core/internal'
import { align } from '../rich-text/align.ts'
import { commonPairs, gapsOf, type Pair } from '../rich-text/common-pairs.ts'
import { FlatText, NONE } from '../rich-text/flat-text.ts'
import { refuse } from './context.ts'

/** Units that both texts have: at `from` in the first, and at `to` in the second. */
interface Match {
  readonly from: number
  readonly to: number
  length: number
}

/** Bounds the number of edits. Beyond it, the shortest matches are written again. */
const MATCHES_MAX = 5000
/** The units of differing lines, in both texts together, that are compared by words. It bounds time and memory. */
const ALIGNED_MAX = 200_000

/** Throws `VALUE_INVALID` for a lone surrogate. */
export function writeText(target: Text, text: string): void {
  if (!isWellFormed(text)) refuse('VALUE_INVALID', 'not well-formed text')
  rewriteRange(target, 0, target.toString(), text)
}

/** @param present the part of the text from `start` on that is replaced. */
export function rewriteRange(target: Text, start: number, present: string, text: string): void {
  if (present === text) return
  let [from, to] = [0, 0]
  for (const match of commonRanges(present, text)) {
    target.delete(start + to, match.from - from)
    target.insert(start + to, text.slice(to, match.to))
    from = match.from + match.length
    to = match.to + match.length
  }
}

/** The ranges that two texts have in common, ascending. Some are empty, and the last one ends with both texts. */
export function* commonRanges(present: string, text: string): Generator<Match> {
  const matches = present === '' || text === '' ? [] : longest(matchesOf(present, text))
  let [from, to] = [0, 0]
  for (const match of [...matches, { from: present.length, to: text.length, length: 0 }]) {
    const { start, end } = textDifference(present.slice(from, match.from), text.slice(to, match.to))
    yield { from, to, length: start }
    yield { from: match.from - end, to: match.to - end, length: end + match.length }
    from = match.from + match.length
    to = match.to + match.length
  }
}

/** Ascending in both texts. Lines that differ are compared word by word, as far as `ALIGNED_MAX` allows. */
function matchesOf(present: string, text: string): Match[] {
  const [a, b] = [linesOf(present), linesOf(text)]
  const matches: Match[] = []
  let [from, to, budget] = [0, 0, ALIGNED_MAX]
  for (const { next, ...gap } of gapsOf(a, b, commonPairs(a, b))) {
    const [removed, added] = [gap.a.join(''), gap.b.join('')]
    if (removed !== '' && added !== '' && removed.length + added.length <= budget) {
      budget -= removed.length + added.length
      for (const [i, k] of commonUnits(removed, added)) addMatch(matches, { from: from + i, to: to + k, length: 1 })
    }
    const length = next === undefined ? 0 : (a[next[0]] as string).length
    addMatch(matches, { from: from + removed.length, to: to + added.length, length })
    from += removed.length + length
    to += added.length + length
  }
  return matches
}

/** Joins a match to the last one if it continues that, and drops it if it is out of order. */
function addMatch(matches: Match[], match: Match): void {
  const last = matches.at(-1)
  if (last === undefined) matches.push(match)
  else if (match.from === last.from + last.length && match.to === last.to + last.length) last.length += match.length
  else if (match.from >= last.from + last.length) matches.push(match)
}

/** Characters cannot move, so a line that has moved has none in common. */
function* commonUnits(present: string, text: string): Generator<Pair> {
  const after = flatten(text)
  const { origins, moved } = align(flatten(present), after, () => false)
  // The marker of a line stands for the line feed before it, which the first line lacks.
  for (let unit = 1; unit < after.length; unit += 1) {
    const origin = origins[unit] as number
    if (origin !== NONE && origin !== 0 && !moved.has(after.lineAt(unit))) yield [origin - 1, unit - 1]
  }
}

/** Empty lines belong to the line before them. As lines of their own, they would match by chance. */
const linesOf = (text: string): string[] => text.split(/(?<=\n)(?!\n)/)

function flatten(text: string): FlatText {
  const blockOf = (line: string): Block => ({ type: 'line', inside: [], runs: [{ text: line, marks: {} }] })
  return new FlatText(text.split(/\n(?!\n)/).map(blockOf))
}

function longest(matches: readonly Match[]): readonly Match[] {
  if (matches.length <= MATCHES_MAX) return matches
  const kept = new Set(matches.toSorted((a, b) => b.length - a.length).slice(0, MATCHES_MAX))
  return matches.filter((match) => kept.has(match))
}
