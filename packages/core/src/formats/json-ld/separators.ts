/**
 * A word that replaces another is written between two separators. A separator shows as a space only if a
 * merge puts it between two letters, so concurrent replacements of one word do not run together.
 */
import type { JsonObject } from '../../codec/json-shapes.ts'
import { needsSpace } from '../../diff/words.ts'
import type { Term } from './terms.ts'

interface Character {
  readonly item: Term
  readonly isSeparator?: boolean
}

/** Adjacent separators, and the characters around them. */
export interface SeparatorRun<C> {
  readonly before: C | undefined
  readonly separators: readonly C[]
  readonly after: C | undefined
  /** The separator that shows, if any. */
  readonly shown: C | undefined
}

const isLetter = (item: Term | undefined): boolean => typeof item === 'string' && needsSpace(item)

export function separatorRuns<C extends Character>(cells: readonly C[]): SeparatorRun<C>[] {
  const runs: SeparatorRun<C>[] = []
  let start = 0
  for (const [i, cell] of cells.entries()) {
    if (!cell.isSeparator) start = i + 1
    else if (!cells[i + 1]?.isSeparator) {
      const [before, after] = [cells[start - 1], cells[i + 1]]
      const shown = isLetter(before?.item) && isLetter(after?.item) ? cells[start] : undefined
      runs.push({ before, separators: cells.slice(start, i + 1), after, shown })
    }
  }
  return runs
}

/** Returns the separator for one end of a replacement, if a word ends there. */
export const separatorFor = (inside: Term | undefined, outside: Term | undefined, id: string): JsonObject[] =>
  isLetter(inside) && !isLetter(outside) ? [{ separator: true, id }] : []
