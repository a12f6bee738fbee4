/** The words of an entry for full-text search: runs of letters and digits, ignoring case. */
import type { JsonValue } from '@joinery/core'
import type { Entry } from './entry.ts'
import { foldCase } from './fold-case.ts'
import type { QueryLimits } from './limits.ts'

type WordLimits = Pick<QueryLimits, 'wordUnitsMax'>

/** Returns the words under which an entry is indexed. */
export type Analyzer = (entry: Entry) => ReadonlySet<string>

const runs = /[\p{L}\p{N}\p{M}]+/gu
/** Detects text that cannot use the much faster ASCII-only word pattern. */
const beyondAscii = /[^ -~]/
const asciiRuns = /[a-z0-9]+/g

export function wordsIn(text: string, { wordUnitsMax }: WordLimits): string[] {
  const lower = foldCase(text)
  const words = lower.match(beyondAscii.test(lower) ? runs : asciiRuns) ?? []
  return words.map((word) => (word.length > wordUnitsMax ? word.slice(0, wordUnitsMax) : word))
}

export function wordsOf(entry: Entry, limits: WordLimits): Set<string> {
  const words = new Set<string>()
  for (const text of textsOf(entry)) for (const word of wordsIn(text, limits)) words.add(word)
  return words
}

/** Returns an entry's id and all its values as strings. */
export function textsOf({ id, fields }: Entry): string[] {
  const texts = [id]
  for (const value of Object.values(fields)) addTexts(texts, value)
  return texts
}

function addTexts(texts: string[], value: JsonValue): void {
  if (value === null) return
  if (typeof value !== 'object') texts.push(String(value))
  else for (const each of Object.values(value)) addTexts(texts, each)
}
