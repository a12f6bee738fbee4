/** Escapes text so that Markdown parsers read it literally. */

/** Escapes text that is not at the start of a line. */
export function escapeText(text: string): string {
  return text
    .replace(/[\\`*[\]<~]/g, '\\$&')
    .replace(/(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu, '\\_')
    .replace(/&(?=#?\w+;)/g, '\\&')
    .replace(/^#+$/, '\\$&')
}

/** Escapes the first word of a line, including syntax that would start a heading, list, quote or table. */
export function escapeFirstWord(word: string): string {
  if (/^(?:\+|[-=|:]+|>.*)$/.test(word)) return `\\${escapeText(word)}`
  return escapeText(word).replace(/^(\d{1,9})([.)])$/, '$1\\$2')
}

/** Returns a numeric character reference, which Markdown treats as punctuation. */
export const escapeCharacter = (character: string): string => `&#${character.codePointAt(0)};`

/** Whether a character can be escaped numerically. Escaped control characters and noncharacters parse as U+FFFD. */
export const canEscape = (character: string): boolean => !/[\p{Cc}\p{Cs}\p{NChar}]/u.test(character)

export function codeSpan(code: string): string {
  const text = code.replace(/\r\n?|\n/g, ' ')
  const ticks = '`'.repeat(longestRun(text, /`+/g) + 1)
  // Parsers strip one space from each end, unless the span contains only spaces.
  const loses = text.startsWith(' ') && text.endsWith(' ') && /[^ ]/.test(text)
  const pad = loses || /^`|`$/.test(text) ? ' ' : ''
  return ticks + pad + text + pad + ticks
}

export function longestRun(text: string, pattern: RegExp): number {
  return (text.match(pattern) ?? []).reduce((longest, run) => Math.max(longest, run.length), 0)
}

/** Formats the `(url "title")` part of a link or image. */
export function destination(address: string, title: unknown): string {
  const isPlain = /^[^\s<>()\\]+$/.test(address) && !/&#?\w+;/.test(address)
  const target = isPlain ? address : `<${address.replace(/[<>\\]|&(?=#?\w+;)/g, '\\$&')}>`
  if (typeof title !== 'string' || title === '') return `(${target})`
  return `(${target} "${title.replace(/\s+/g, ' ').replace(/["\\]|&(?=#?\w+;)/g, '\\$&')}")`
}
