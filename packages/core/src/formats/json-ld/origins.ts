/** Finds the items that a new version of a list or text has kept. */
import { isSameJson, textDifference } from '../../codec/difference.ts'
import { textChanges } from '../../diff/text.ts'
import { type TextChange, wordChanges } from '../../diff/words.ts'
import type { Container } from '../../kernel/container.ts'
import { matchElements, type Origin } from '../../kernel/lists/match-elements.ts'
import { isReproducible } from '../../kernel/reproducible.ts'
import type { Term } from './terms.ts'

/** Pairs equal items. An edited item counts as a new one. */
export function listOrigins(before: readonly Term[], after: readonly Term[]): (Origin | undefined)[] {
  return matchElements(before, after).map((origin, index) =>
    origin && isSameJson(before[origin.from], after[index] as Term) ? origin : undefined,
  )
}

/** Pairs the code points that stay in a text of `node`. */
export function textOrigins(node: Container, before: string, after: string): (Origin | undefined)[] {
  const changes = isReproducible(node) ? letterChanges(before, after) : textChanges(before, after)
  const origins: (Origin | undefined)[] = []
  let [offset, from] = [0, 0]
  for (const { at, count, inserted } of changes) {
    for (const _ of before.slice(offset, at)) origins.push({ from: from++ })
    for (const _ of inserted) origins.push(undefined)
    offset = at + count
    from += [...before.slice(at, offset)].length
  }
  return origins.concat(Array.from(before.slice(offset), (_, index) => ({ from: from + index })))
}

/** Seeds and migrations keep the common prefix and suffix of each changed word: their bytes must never vary. */
function letterChanges(before: string, after: string): TextChange[] {
  return wordChanges(before, after).map(({ at, count, inserted }) => {
    const { start, end } = textDifference(before.slice(at, at + count), inserted)
    return { at: at + start, count: count - start - end, inserted: inserted.slice(start, inserted.length - end) }
  })
}
