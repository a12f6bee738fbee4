/** Writes a whole plain text as the edits that lead to it, so that what stays the same keeps the edits of others. */
import { type Block, type Text, textDifference } from '@joinery/core'
import { isWellFormed } from '@joinery/core/internal'
import { align } from '../rich-text/align.ts'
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

/** Throws `VALUE_INVALID` for a lone surrogate. */
export function writeText(target: Text, text: string): void {
  if (!isWellFormed(text)) refuse('VALUE_INVALID', 'not well-formed text')
  rewriteRange(target, 0, target.toString(), text)
}

/** @param present the part of the text from `start` on that is replaced. */
export function rewriteRange(target: Text, start: number, present: string, text: string): void {
  if (present === text) return
  const matches = present === '' || text === '' ? [] : longest(matchesOf(present, text))
  let [from, to] = [0, 0]
  for (const match of [...matches, { from: present.length, to: text.length, length: 0 }]) {
    replace(target, start + to, present.slice(from, match.from), text.slice(to, match.to))
    from = match.from + match.length
    to = match.to + match.length
  }
}

function replace(target: Text, position: number, present: string, text: string): void {
  const { start, end } = textDifference(present, text)
  target.delete(position + start, present.length - start - end)
  target.insert(position + start, text.slice(start, text.length - end))
}

/** Ascending in both texts. Characters cannot move, so a line that has moved is no match. */
function matchesOf(present: string, text: string): Match[] {
  const after = flatten(text)
  const { origins, moved } = align(flatten(present), after)
  const matches: Match[] = []
  // The marker of a line stands for the line feed before it, which the first line lacks.
  for (let to = 0; to < text.length; to += 1) {
    const origin = origins[to + 1] as number
    if (origin === NONE || origin === 0 || moved.has(after.lineAt(to + 1))) continue
    const [from, last] = [origin - 1, matches.at(-1)]
    if (last !== undefined && from === last.from + last.length && to === last.to + last.length) last.length += 1
    else if (last === undefined || from >= last.from + last.length) matches.push({ from, to, length: 1 })
  }
  return matches
}

/** Empty lines belong to the line before them. As lines of their own, they would match by chance. */
function flatten(text: string): FlatText {
  const blockOf = (line: string): Block => ({ type: 'line', inside: [], runs: [{ text: line, marks: {} }] })
  return new FlatText(text.split(/\n(?!\n)/).map(blockOf))
}

function longest(matches: readonly Match[]): readonly Match[] {
  if (matches.length <= MATCHES_MAX) return matches
  const kept = new Set(matches.toSorted((a, b) => b.length - a.length).slice(0, MATCHES_MAX))
  return matches.filter((match) => kept.has(match))
}
