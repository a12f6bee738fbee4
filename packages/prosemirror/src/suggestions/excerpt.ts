/** Flattens ranges of an editor document into one character sequence, with a line break between text blocks. */
import type { RichText } from '@joinery/core'
import type { Fragment } from 'prosemirror-model'
import type { Binding } from '../binding.ts'
import { EMBED } from '../layout/units.ts'

export interface EditorRange {
  readonly from: number
  readonly to: number
}

export interface ExcerptUnit extends EditorRange {
  readonly char: string
  readonly isBorder?: true
}

export function excerptOf(content: Fragment, ranges: readonly EditorRange[]): ExcerptUnit[] {
  const units: ExcerptUnit[] = []
  let blockEnd: number | undefined
  for (const { from, to } of ranges.toSorted((a, b) => a.from - b.from)) {
    content.nodesBetween(from, to, ({ isTextblock, isInline, nodeSize, text }, at) => {
      if (isTextblock) {
        if (blockEnd !== undefined && blockEnd < at)
          units.push({ char: '\n', from: blockEnd, to: at + 1, isBorder: true })
        blockEnd = at + nodeSize - 1
      } else if (text !== undefined) {
        for (let i = Math.max(from, at); i < Math.min(to, at + nodeSize); i += 1)
          units.push({ char: text.charAt(i - at), from: i, to: i + 1 })
      } else if (isInline) units.push({ char: EMBED, from: at, to: at + nodeSize })
      return !isInline
    })
  }
  // Trim leading and trailing empty blocks, because pasting merges them into their neighbours.
  const isText = ({ isBorder }: ExcerptUnit): boolean => !isBorder
  return units.slice(units.findIndex(isText), units.findLastIndex(isText) + 1)
}

export const stringOf = (excerpt: readonly ExcerptUnit[]): string => excerpt.map(({ char }) => char).join('')

/** The index of each excerpt character in the stored text; undefined in blocks that are not stored. */
export function storedUnits(excerpt: readonly ExcerptUnit[], binding: Binding, text: RichText): (number | undefined)[] {
  let end: number | undefined
  return excerpt.map(({ from, to, isBorder }, i) => {
    end = end !== undefined && !isBorder && excerpt[i - 1]?.to === from ? end + 1 : binding.unitAt(text, to)
    return end ? end - 1 : undefined
  })
}
