/** The edits that turn a plain text into another. */
import { textDifference } from '../codec/difference.ts'
import type { Text } from '../types/text.ts'
import { type TextChange, wordChanges } from './words.ts'

/** Diffs two texts. A word is replaced whole, unless letters were only added to it or only removed. */
export function textChanges(before: string, after: string): TextChange[] {
  if (before === after) return []
  return wordChanges(before, after).map((change) => {
    const { start, end } = textDifference(before.slice(change.at, change.at + change.count), change.inserted)
    const count = change.count - start - end
    const inserted = change.inserted.slice(start, change.inserted.length - end)
    return count > 0 && inserted !== '' ? change : withSpaceBehind(before, { at: change.at + start, count, inserted })
  })
}

/** Makes added or removed words take the space behind them. If writers chose differently, words would run together. */
function withSpaceBehind(before: string, change: TextChange): TextChange {
  const { at, count, inserted } = change
  if ((inserted[0] ?? before[at]) !== ' ' || before[at + count] !== ' ') return change
  return { at: at + 1, count, inserted: inserted && `${inserted.slice(1)} ` }
}

/** Replaces `present`, the content of a text at `start`, by editing only the differences. */
export function rewriteText(
  text: Pick<Text, 'insert' | 'delete'>,
  start: number,
  present: string,
  wanted: string,
): void {
  let shift = start
  for (const { at, count, inserted } of textChanges(present, wanted)) {
    text.delete(at + shift, count)
    text.insert(at + shift, inserted)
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
