import { textDifference } from '@joinery/core'
import { type TextChange, wordChanges } from '@joinery/core/internal'

/** Diffs two texts. A word is replaced whole, unless letters were only added to it or only removed. */
export function textChanges(before: string, after: string): TextChange[] {
  if (before === after) return []
  return wordChanges(before, after).map((change) => {
    const { start, end } = textDifference(before.slice(change.at, change.at + change.count), change.inserted)
    const count = change.count - start - end
    const inserted = change.inserted.slice(start, change.inserted.length - end)
    return count > 0 && inserted !== '' ? change : { at: change.at + start, count, inserted }
  })
}
