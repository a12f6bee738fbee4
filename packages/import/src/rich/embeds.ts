/** Diffs the text of a block, in which all embeds are stored as the same character. */
import { canonicalJson, toUnits } from '@joinery/core/internal'
import { type TextChange, textChanges } from '@joinery/core/internal/diff'
import type { SourceBlock } from './outline.ts'

export function changesBetween(was: SourceBlock, now: SourceBlock): TextChange[] {
  const spell = embedSpeller(was.units + now.units)
  let shift = 0
  return textChanges(spell(was), spell(now)).map(({ at, count, inserted: { length } }) => {
    const inserted = now.units.slice(at + shift, at + shift + length)
    shift += length - count
    return { at, count, inserted }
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
