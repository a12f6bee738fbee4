/** Cuts out the passage of a text that shows why it was found. */
import { fold, unfold } from './fold.ts'
import type { Texts } from './ranking.ts'
import { occurrencesOf } from './tokens.ts'

export interface Snippet {
  readonly field: string
  readonly text: string
  readonly ranges: readonly (readonly [start: number, end: number])[]
}

interface Occurrence {
  readonly start: number
  readonly end: number
  readonly term: string
}

const SNIPPET_UNITS = 160
/** The context before the first match. */
const LEAD_UNITS = 40
/** A cut moves at most this far to reach a space. */
const WORD_UNITS = 20
const OCCURRENCES_MAX = 16

/** Returns one snippet for each text that contains a term. */
export function snippetsOf(texts: Texts, terms: readonly string[]): Snippet[] {
  return texts.flatMap(([field, text]) => {
    const folded = fold(text)
    const found = terms.flatMap((term) =>
      occurrencesOf(term, folded.text, OCCURRENCES_MAX).map((at) => ({
        start: unfold(folded, at),
        end: unfold(folded, at + term.length),
        term,
      })),
    )
    return found.length === 0
      ? []
      : {
          field,
          ...passageOf(
            text,
            found.sort((a, b) => a.start - b.start),
            terms.length,
          ),
        }
  })
}

function passageOf(text: string, found: readonly Occurrence[], termCount: number): Omit<Snippet, 'field'> {
  const first = bestStart(found, termCount)
  const from = cutNear(text, Math.min(first - LEAD_UNITS, text.length - SNIPPET_UNITS))
  const to = cutNear(text, from + SNIPPET_UNITS)
  const lead = from > 0 ? '…' : ''
  const ranges: [number, number][] = []
  for (const occurrence of found) {
    if (occurrence.start < from || occurrence.start >= to) continue
    const [start, end] = [occurrence.start, Math.min(occurrence.end, to)].map((at) => at - from + lead.length)
    const last = ranges.at(-1)
    if (last !== undefined && (start as number) <= last[1]) last[1] = Math.max(last[1], end as number)
    else ranges.push([start as number, end as number])
  }
  const passage = text.slice(from, to).replace(/[\n\r\u2028]/g, ' ')
  return { text: lead + passage + (to < text.length ? '…' : ''), ranges }
}

/** Returns the first occurrence that is followed by the most distinct terms. */
function bestStart(found: readonly Occurrence[], termCount: number): number {
  let best = { start: 0, count: 0 }
  for (const { start } of found) {
    const near = found.filter((each) => each.start >= start && each.end <= start + SNIPPET_UNITS - LEAD_UNITS)
    const count = new Set(near.map(({ term }) => term)).size
    if (count > best.count) best = { start, count }
    if (count === termCount) break
  }
  return best.start
}

/** Returns the start of the word at or after a position, or else the start of a character. */
function cutNear(text: string, position: number): number {
  if (position <= 0 || position >= text.length) return Math.max(0, Math.min(position, text.length))
  const space = text.slice(position - 1, position + WORD_UNITS).search(/\s/)
  if (space >= 0) return position + space
  return (text.codePointAt(position - 1) as number) > 0xffff ? position + 1 : position
}
