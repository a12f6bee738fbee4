/** Tests a single entry against an expression, without an index. Live queries use this on each change. */
import { type Entry, fieldOf } from './entry.ts'
import type { Expression } from './expression.ts'
import { foldCase } from './fold-case.ts'
import { hasKeyIn, isWithin } from './index-key.ts'
import type { QueryLimits } from './limits.ts'
import { textsOf, wordsOf } from './words.ts'

/** Returns whether one entry matches an expression. Must agree with `evaluate`. */
export function matches(expression: Expression, entry: Entry, limits: QueryLimits): boolean {
  const does = (part: Expression): boolean => matches(part, entry, limits)
  switch (expression.type) {
    case 'and':
      return expression.parts.every(does)
    case 'or':
      return expression.parts.some(does)
    case 'not':
      return !does(expression.part)
    case 'words':
      return hasWords(entry, expression.words, limits)
    case 'prefix':
      return [...wordsOf(entry, limits)].some((word) => word.startsWith(expression.prefix))
    case 'phrase':
      return (
        hasWords(entry, expression.words, limits) &&
        textsOf(entry).some((text) => foldCase(text).includes(expression.text))
      )
    case 'id':
      return isWithin(entry.id, expression.range)
    case 'field':
      return hasKeyIn(fieldOf(entry, expression.field), expression.ranges)
    case 'has':
      return fieldOf(entry, expression.field) !== undefined
  }
}

function hasWords(entry: Entry, words: readonly string[], limits: QueryLimits): boolean {
  const all = wordsOf(entry, limits)
  return words.every((word) => all.has(word))
}
