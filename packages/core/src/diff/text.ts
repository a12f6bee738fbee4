/** The edits that turn a plain text into another. */
import { textDifference } from '../codec/difference.ts'
import type { TextContent } from '../containers/text-content.ts'
import * as $ from '../kernel/members.ts'
import { type TextChange, WORDS_AND_DATES, wordChanges } from './words.ts'

/** Diffs two texts by words. */
export function textChanges(before: string, after: string): TextChange[] {
  if (before === after) return []
  return wordChanges(before, after, WORDS_AND_DATES).map((change) => withSpaceBehind(before, change))
}

/** Makes added or removed words take the space behind them. If writers chose differently, words would run together. */
function withSpaceBehind(before: string, change: TextChange): TextChange {
  const { at, count, inserted } = change
  if ((count && inserted) || (inserted[0] ?? before[at]) !== ' ' || before[at + count] !== ' ') return change
  return { at: at + 1, count, inserted: inserted && `${inserted.slice(1)} ` }
}

/** Replaces `present`, the content of a text at `start`, by editing only the differences. */
export function rewriteText(text: TextContent, start: number, present: string, wanted: string): void {
  const { inverses } = text[$.place].site
  let shift = start
  for (const { at, count, inserted } of textChanges(present, wanted)) {
    const replaces = count > 0
    // Inside the old word, the new one keeps its place between concurrent insertions. But if undo can restore that
    // word, later edits of the new one would split it. The new one then goes before the first space, or else in front.
    const position = at + shift + (inverses ? Math.max(0, present.slice(at, at + count + 1).indexOf(' ')) : 1)
    const behind = replaces && position > 0 ? text.idAt(position - 1) : undefined
    text.delete(at + shift, count)
    if (replaces) text[$.insertBehind](behind, inserted)
    else text.insert(at + shift, inserted)
    shift += inserted.length - count
  }
}

/** A range that two texts share, starting at `from` in the first and at `to` in the second. */
interface Match {
  readonly from: number
  readonly to: number
  readonly length: number
}

/** Yields the common ranges in order, including those inside changed words. The last reaches the end of both texts. */
export function* commonRanges(before: string, after: string): Generator<Match> {
  let [from, to] = [0, 0]
  for (const { at, count, inserted } of wordChanges(before, after)) {
    const { start, end } = textDifference(before.slice(at, at + count), inserted)
    yield { from, to, length: at + start - from }
    to += at - from + inserted.length - end
    from = at + count - end
  }
  yield { from, to, length: before.length - from }
}
