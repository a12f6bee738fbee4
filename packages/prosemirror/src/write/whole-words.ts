/**
 * Widens text diffs to whole words. With minimal diffs, concurrent replacements of one word would mix their letters:
 * replacing 100 with both 300 and 150 would give 350.
 */
import { type PlacedBlock, textDifference } from '@joinery/core'
import { type BlockGap, type PlannedWrite, unitsOf } from '@joinery/core/internal'
import { isLetter, replacedLength, type WordEdit } from './retyped.ts'

type Plan = NonNullable<PlannedWrite['plan']>

interface Replacing {
  /** The text offset at which the edit begins, if known. */
  readonly at: number | undefined
  readonly word: WordEdit | undefined
  /** Whether the edit deleted the character at this offset in the stored text. */
  readonly isDeleted: (position: number) => boolean
}

interface WordGap extends BlockGap {
  /** The text offset of the replaced word. */
  readonly wordAt?: number | undefined
}

/** Treats punctuation between letters or digits as part of the word, as in prices, dates and addresses. */
const isInWord = (text: string, at: number): boolean =>
  isLetter(text[at]) || (/[.,:'’/@_-]/.test(text.charAt(at)) && isLetter(text[at - 1]) && isLetter(text[at + 1]))

/** Widens a plan's replacements to whole words, and adds the positions of the replaced words. */
export function withWholeWords(
  plan: Plan,
  present: readonly PlacedBlock[],
  replacing: Replacing,
): Plan & { words: number[] } {
  const gaps: readonly WordGap[] = plan.reorder?.length
    ? plan.gaps
    : plan.gaps.map((gap) => widened(gap, present, replacing))
  return { ...plan, gaps, words: gaps.flatMap(({ wordAt }) => wordAt ?? []) }
}

function widened(planned: BlockGap, present: readonly PlacedBlock[], { at, word, isDeleted }: Replacing): WordGap {
  const blocks = present.slice(planned.first, planned.end)
  const [from, to] = [blocks[0]?.from, blocks.at(-1)?.to]
  if (from === undefined || to === undefined) return planned
  // Detect blocks that were replaced whole, as `setContent` does even for a small change.
  const gap = { ...planned, isRewritten: (at === undefined || at < from) && isDeleted(from) }
  if (gap.wanted.length !== blocks.length) return gap
  const [old, next] = [blocks.map(unitsOf).join('\n'), gap.wanted.join('\n')]
  if (old.length !== to - from) return gap
  let { start, end } = textDifference(old, next, at === undefined || at < from ? undefined : at - from)
  const isReplaced = (offset: number): boolean => isInWord(old, offset) && isDeleted(from + offset)
  const touchesWord = (offset: number): boolean =>
    [old, next].some((text) => isInWord(text, offset < 0 ? text.length + offset : offset))
  end = Math.min(end, old.length - start - ((word && replacedLength(word)) ?? 0))
  while (touchesWord(start) && isReplaced(start - 1)) start -= 1
  while (touchesWord(-end - 1) && isReplaced(old.length - end)) end -= 1
  const replacesWord =
    !isLetter(old[start - 1]) && [old, next].every((text) => isLetter(text.slice(start, text.length - end)))
  return {
    ...gap,
    kept: { start, end },
    wordAt: replacesWord && !isLetter(old[old.length - end]) ? from + start : undefined,
  }
}
