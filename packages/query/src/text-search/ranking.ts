/**
 * A score depends only on the document and the search. It therefore reveals nothing about documents that the user may
 * not read, and a device computes the same order as the server. Each criterion is a word in the index.
 */
import type { Bitset } from '../bitset.ts'
import type { Expression } from '../expression.ts'
import { fold } from './fold.ts'
import { tokensOf } from './tokens.ts'

/** The searched texts of a document, the most important first. */
export type Texts = readonly (readonly [field: string, text: string])[]

/** Marks for the index. No token begins with them. */
const IN_FIRST_FIELD = '^'
const FREQUENT = '+'
const FREQUENT_MIN = 3

export function indexWordsOf(texts: Texts): Set<string> {
  const words = new Set<string>()
  /** Most words occur once, and are not counted. */
  const repeated = new Map<string, number>()
  for (const [i, [, text]] of texts.entries()) {
    for (const token of tokensOf(fold(text).text)) {
      const { size } = words
      const count = words.add(token).size > size ? 1 : (repeated.get(token) ?? 1) + 1
      if (count > 1) repeated.set(token, count)
      else if (i === 0) words.add(IN_FIRST_FIELD + token)
      if (count === FREQUENT_MIN) words.add(FREQUENT + token)
    }
  }
  return words
}

export type Criterion = readonly [points: number, condition: Expression]

export function criteriaOf(term: string): Criterion[] {
  return [
    [4, { type: 'prefix', prefix: IN_FIRST_FIELD + term }],
    [2, { type: 'words', words: [term] }],
    [1, { type: 'prefix', prefix: FREQUENT + term }],
  ]
}

/** Divides matches by their score. @param meeting returns the matches that meet a condition. */
export function byScore(
  matches: Bitset,
  criteria: readonly Criterion[],
  meeting: (condition: Expression) => Bitset,
): Map<number, Bitset> {
  let groups = new Map([[0, matches]])
  for (const [points, condition] of criteria) {
    const better = meeting(condition)
    if (better.isEmpty) continue
    const next = new Map<number, Bitset>()
    const add = (score: number, group: Bitset): void => {
      if (!group.isEmpty) next.set(score, next.get(score)?.unite(group) ?? group)
    }
    for (const [score, group] of groups) {
      add(score + points, group.copy().intersect(better))
      add(score, group.copy().subtract(better))
    }
    groups = next
  }
  return groups
}
