/** Replaces a plain text by applying a diff, so that concurrent edits in unchanged parts are preserved. */
import { type Block, type Text, textDifference } from '@joinery/core'
import { isWellFormed } from '@joinery/core/internal'
import { align } from '../rich-text/align.ts'
import { commonPairs, gapsOf, type Pair } from '../rich-text/common-pairs.ts'
import { FlatText, NONE } from '../rich-text/flat-text.ts'
import { refuse } from './context.ts'

/** A range common to both texts, starting at `from` in the first and at `to` in the second. */
interface Match {
  readonly from: number
  readonly to: number
  length: number
}

/** Limits the number of edits. Beyond this, the shortest matches are dropped and their text is rewritten. */
const MATCHES_MAX = 5000
/** The maximum number of characters to diff word by word, counting both texts. Bounds time and memory. */
const ALIGNED_MAX = 200_000

/** Replaces the content of a text. Throws `VALUE_INVALID` for a lone surrogate. */
export function writeText(target: Text, text: string): void {
  if (!isWellFormed(text)) refuse('VALUE_INVALID', 'text must be well-formed Unicode, without lone surrogates')
  rewriteRange(target, 0, target.toString(), text)
}

/** Replaces `present`, the current content at `start`, with `text`, editing only the differences. */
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

/** Yields the common ranges of two texts in order. Some are empty; the last reaches the end of both texts. */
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

/** Returns the matches in ascending order. Changed lines are diffed word by word, up to `ALIGNED_MAX`. */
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

/** Appends a match, merging it with the previous one if adjacent, or dropping it if it is out of order. */
function addMatch(matches: Match[], match: Match): void {
  const last = matches.at(-1)
  if (last === undefined) matches.push(match)
  else if (match.from === last.from + last.length && match.to === last.to + last.length) last.length += match.length
  else if (match.from >= last.from + last.length) matches.push(match)
}

/** Yields the index pairs of matching characters. Skips moved lines, because characters cannot be moved. */
function* commonUnits(present: string, text: string): Generator<Pair> {
  const after = flatten(text)
  const { origins, moved } = align(flatten(present), after, () => false)
  // Skip unit 0: each line's marker represents the preceding line feed, and the first line has none.
  for (let unit = 1; unit < after.length; unit += 1) {
    const origin = origins[unit] as number
    if (origin !== NONE && origin !== 0 && !moved.has(after.lineAt(unit))) yield [origin - 1, unit - 1]
  }
}

/** Splits text into lines. Empty lines stay attached to the previous line, to avoid spurious matches. */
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
