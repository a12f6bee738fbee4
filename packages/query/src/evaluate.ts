/** Finds the entries of a table part that match an expression, using indexes where possible and scanning otherwise. */
import type { Bitset } from './bitset.ts'
import { fieldOf } from './entry.ts'
import type { Expression } from './expression.ts'
import { exceedsIndex, hasKeyIn, widened } from './index-key.ts'
import type { Looks } from './looks.ts'
import type { Part } from './part.ts'
import { textsOf } from './words.ts'

/** Returns the entries in `among` that match the expression. Does not modify `among`. */
export function evaluate(expression: Expression, part: Part, among: Bitset, looks: Looks): Bitset {
  const within = (inner: Expression, those: Bitset): Bitset => evaluate(inner, part, those, looks)
  switch (expression.type) {
    case 'and':
      return expression.parts.reduce((found, inner) => within(inner, found), among)
    case 'or':
      return anyOf(expression.parts, part, among, looks)
    case 'not':
      return among.copy().subtract(within(expression.part, among))
    case 'words':
      return withWords(expression.words, part, among)
    case 'prefix':
      return collected(among, (found) => part.collectPrefix(expression.prefix, found))
    case 'phrase':
      return withPhrase(expression, part, among, looks)
    case 'id':
      return collected(among, (found) => part.collectIds(expression.range, found))
    case 'field':
      return inRanges(expression, part, among, looks)
    case 'has':
      return existing(expression, part, among, looks)
  }
}

function anyOf(terms: readonly Expression[], part: Part, among: Bitset, looks: Looks): Bitset {
  const found = among.empty()
  for (const term of terms) {
    const fitsIndex = term.type === 'field' && !term.ranges.some(exceedsIndex)
    if (fitsIndex && part.collectField(term.field, term.ranges, found)) continue
    // Skip entries that an earlier operand has already matched.
    found.unite(evaluate(term, part, among.copy().subtract(found), looks))
  }
  return found.intersect(among)
}

/** Runs an index lookup and restricts its result to `among`. */
function collected(among: Bitset, collect: (found: Bitset) => void): Bitset {
  const found = among.empty()
  collect(found)
  return found.intersect(among)
}

function withWords(words: readonly string[], part: Part, among: Bitset): Bitset {
  return words.reduce((all, word) => collected(all, (found) => part.collectWord(word, found)), among)
}

type Term<T extends Expression['type']> = Extract<Expression, { type: T }>

function withPhrase(phrase: Term<'phrase'>, part: Part, among: Bitset, looks: Looks): Bitset {
  return looks.select(phrase, part, withWords(phrase.words, part, among), (entry) =>
    textsOf(entry).some((text) => looks.contains(phrase, text, phrase.text)),
  )
}

function existing(term: Term<'has'>, part: Part, among: Bitset, looks: Looks): Bitset {
  const found = among.empty()
  if (part.collectExisting(term.field, found)) return found.intersect(among)
  return looks.select(term, part, among, (entry) => fieldOf(entry, term.field) !== undefined)
}

function inRanges(term: Term<'field'>, part: Part, among: Bitset, looks: Looks): Bitset {
  const { field, ranges } = term
  const found = among.empty()
  const fitsIndex = !ranges.some(exceedsIndex)
  const isIndexed = part.collectField(field, fitsIndex ? ranges : ranges.map(widened), found)
  const candidates = isIndexed ? found.intersect(among) : among
  if (isIndexed && fitsIndex) return candidates
  return looks.select(term, part, candidates, (entry) => hasKeyIn(fieldOf(entry, field), ranges))
}
