/**
 * Widens text diffs to whole words. With minimal diffs, concurrent replacements of one word would mix their letters:
 * replacing 100 with both 300 and 150 would give 350.
 */
import { textDifference } from '@joinery/core'
import { isLetter, type TextChange, wordChanges } from '@joinery/core/internal/diff'

/** What the editor's steps say about an edited text, by offsets in that text. */
interface Replacing {
  /** Where the edit begins, if that is known and within the text. */
  readonly at: number | undefined
  readonly isDeleted: (offset: number) => boolean
}

/**
 * A user who replaces a date or an address means all of it, including the punctuation between its words. Core's
 * `tokensOf` splits an address, because it compares texts without knowing what the user has selected.
 */
const isInWord = (text: string, at: number): boolean =>
  isLetter(text[at]) || (/[.,:'’/@_-]/.test(text.charAt(at)) && isLetter(text[at - 1]) && isLetter(text[at + 1]))

export function wholeWordChanges(old: string, next: string, { at, isDeleted }: Replacing): TextChange[] {
  if (old === next) return []
  let { start, end } = textDifference(old, next, at)
  if (old.split('\n').length === next.split('\n').length) {
    const isReplaced = (offset: number): boolean => isInWord(old, offset) && isDeleted(offset)
    const touchesWord = (offset: number): boolean =>
      [old, next].some((text) => isInWord(text, offset < 0 ? text.length + offset : offset))
    while (touchesWord(start) && isReplaced(start - 1)) start -= 1
    while (touchesWord(-end - 1) && isReplaced(old.length - end)) end -= 1
  }
  const [deleted, inserted] = [old.slice(start, old.length - end), next.slice(start, next.length - end)]
  // `setContent` replaces blocks whole, even for a small change.
  if (at !== undefined || !isDeleted(0)) return [{ at: start, count: deleted.length, inserted }]
  return wordChanges(deleted, inserted).map((change) => ({ ...change, at: start + change.at }))
}
