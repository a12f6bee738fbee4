/** The words of an entry for full-text search: runs of letters and digits, ignoring case. */
import type { JsonValue } from '@joinery/core'
import type { Entry } from './entry.ts'
import { foldCase } from './fold-case.ts'
import type { QueryLimits } from './limits.ts'

type WordLimits = Pick<QueryLimits, 'valueWordsMax' | 'entryWordsMax' | 'wordUnitsMax'>

/** Returns the words under which an entry is indexed. */
export type Analyzer = (entry: Entry) => ReadonlySet<string>

const runs = /[\p{L}\p{N}\p{M}]+/gu
/** Detects text that cannot use the much faster ASCII-only word pattern. */
const beyondAscii = /[^ -~]/
const asciiRuns = /[a-z0-9]+/g

export function wordsIn(text: string, { wordUnitsMax }: Pick<WordLimits, 'wordUnitsMax'>): string[] {
  const lower = foldCase(text)
  const words = lower.match(beyondAscii.test(lower) ? runs : asciiRuns) ?? []
  return words.map((word) => (word.length > wordUnitsMax ? word.slice(0, wordUnitsMax) : word))
}

export function wordsOf({ id, fields }: Entry, limits: WordLimits): Set<string> {
  const words = new Set<string>()
  addWords(words, id, limits)
  for (const field of Object.keys(fields)) addWords(words, fields[field] as JsonValue, limits)
  return words
}

function addWords(words: Set<string>, value: JsonValue, limits: WordLimits): void {
  if (words.size >= limits.entryWordsMax || value === null) return
  if (typeof value === 'object') {
    for (const each of Object.values(value)) addWords(words, each, limits)
    return
  }
  let count = 0
  for (const word of wordsIn(String(value), limits)) {
    count += 1
    if (count > limits.valueWordsMax || words.size >= limits.entryWordsMax) return
    words.add(word)
  }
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
