/** Compares two texts by lines and then by words, so that the text between two changes is not written again. */
import { diffKeys } from './sequence.ts'

/** Replaces `count` code units at offset `at` of the old text. */
export interface TextChange {
  readonly at: number
  readonly count: number
  readonly inserted: string
}

const LINES = /[^\n]+\n*|\n+/g
/** In scripts without spaces, each character is a word. */
const WORDS = /(?:(?![\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Thai}])[\p{L}\p{N}\p{M}]|[.,](?=\d))+|./gsu
/** Also takes a date or time as one word, so that concurrent replacements of it do not mix. */
export const WORDS_AND_DATES: RegExp =
  /(?:\d[:/-](?=\d)|(?![\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Thai}])[\p{L}\p{N}\p{M}]|[.,](?=\d))+|./gsu
/** Texts that share less than this fraction of the shorter one are treated as unrelated, and replaced whole. */
const SHARED_MIN = 1 / 3

/** Splits a text into its words and the single characters between them. */
export const tokensOf = (text: string): string[] => text.match(WORDS_AND_DATES) ?? []

/** Whether a character can be part of a longer word. */
export const isLetter = (character = ''): boolean => character !== '' && tokensOf(`a${character}`).length === 1

/** The ranges are fixed, because replicas must agree whichever version of Unicode their runtimes have. */
const SPACED_SCRIPT = /[0-9A-Za-z\u00c0-\u0dff\u10a0-\u177f\u1e00-\u1fff\uac00-\ud7a3]/

/** Whether a code unit is a letter or digit of a script that puts spaces between words. */
export const needsSpace = (unit: string): boolean => SPACED_SCRIPT.test(unit)

/** Returns the changes that turn `old` into `next`, in order. */
export function wordChanges(old: string, next: string, pattern: RegExp = WORDS): TextChange[] {
  const whole = { at: 0, count: old.length, inserted: next }
  if (old === '' || next === '') return [whole]
  const changes = divided(old, whole, LINES).flatMap((lines) => {
    const words = joinNeighbours(old, divided(old, lines, pattern))
    const shared = words.reduce((left, { count }) => left - count, lines.count)
    return shared < SHARED_MIN * Math.min(lines.count, lines.inserted.length) ? lines : words
  })
  return joinNeighbours(old, changes)
}

function divided(old: string, { at, count, inserted }: TextChange, pattern: RegExp): TextChange[] {
  const tokens = old.slice(at, at + count).match(pattern) ?? []
  const offsets = [at]
  for (const { length } of tokens) offsets.push((offsets.at(-1) as number) + length)
  const wanted = inserted.match(pattern) ?? []
  return diffKeys(tokens, wanted).map(({ from, to, nextFrom, nextTo }) => {
    const start = offsets[from] as number
    return { at: start, count: (offsets[to] as number) - start, inserted: wanted.slice(nextFrom, nextTo).join('') }
  })
}

/** Merges changes separated only by spaces or punctuation, so that concurrently written phrases do not interleave. */
function joinNeighbours(old: string, changes: readonly TextChange[]): TextChange[] {
  const joined: { at: number; count: number; inserted: string }[] = []
  for (const change of changes) {
    const last = joined.at(-1)
    const between = last ? old.slice(last.at + last.count, change.at) : ''
    if (!last || /[\p{L}\p{N}]/u.test(between)) joined.push({ ...change })
    else {
      last.count += between.length + change.count
      last.inserted += between + change.inserted
    }
  }
  return joined
}
