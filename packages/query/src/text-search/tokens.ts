/**
 * Splits folded text into tokens. Scripts without spaces are split into overlapping pairs of characters, which needs no
 * dictionary and gives the same tokens in every runtime.
 */

const TOKEN_UNITS_MAX = 64
const LETTER = String.raw`[\p{L}\p{N}\p{M}]`
const SCRIPTS = ['Han', 'Hiragana', 'Katakana', 'Hangul', 'Thai', 'Lao', 'Khmer', 'Myanmar']
const UNSPACED = `[ー${SCRIPTS.map((name) => String.raw`\p{sc=${name}}`).join('')}]`
const RUNS = new RegExp(`((?:(?=${LETTER})${UNSPACED})+)|(?:(?!${UNSPACED})${LETTER})+`, 'gu')
const ASCII_RUNS = /[a-z0-9]+/g
const BEYOND_ASCII = /[^\p{ASCII}]/u
/** Matches in the middle of a word. */
const INSIDE_WORD = new RegExp(`(?<=(?!${UNSPACED})${LETTER})(?!${UNSPACED})`, 'uy')

/** Returns the tokens of a text. The last character of an unspaced run is a token too, so that it can be found. */
export function tokensOf(folded: string): string[] {
  return split(folded, (characters) => characters.length)
}

/** Returns the distinct prefixes that a search looks for. */
export function termsOf(folded: string): string[] {
  return [...new Set(split(folded, (characters) => Math.max(1, characters.length - 1)))]
}

/** @param countOf returns the number of tokens for an unspaced run. */
function split(folded: string, countOf: (characters: readonly string[]) => number): string[] {
  if (!BEYOND_ASCII.test(folded)) return (folded.match(ASCII_RUNS) ?? []).map(shortened)
  const tokens: string[] = []
  for (const [word, unspaced] of folded.matchAll(RUNS)) {
    if (unspaced === undefined) tokens.push(shortened(word))
    else {
      const characters = [...unspaced]
      for (let i = 0; i < countOf(characters); i += 1) tokens.push(characters[i] + (characters[i + 1] ?? ''))
    }
  }
  return tokens
}

const shortened = (word: string): string => (word.length > TOKEN_UNITS_MAX ? word.slice(0, TOKEN_UNITS_MAX) : word)

/** Returns the first `count` positions at which a token begins with `term`. */
export function occurrencesOf(term: string, folded: string, count: number): number[] {
  const found: number[] = []
  for (let at = folded.indexOf(term); at >= 0 && found.length < count; at = folded.indexOf(term, at + 1)) {
    INSIDE_WORD.lastIndex = at
    if (!INSIDE_WORD.test(folded)) found.push(at)
  }
  return found
}
