/** Compares two texts by lines and then by words, so that the text between two changes is not written again. */
import { ascending, type Gap, gapsBetween, PAIRS_MAX } from './gaps.ts'

/** Replaces `count` code units at offset `at` of the old text. */
export interface TextChange {
  readonly at: number
  readonly count: number
  readonly inserted: string
}

const LINES = /[^\n]+\n*|\n+/g
/** In scripts without spaces, each character is a word. */
const WORDS = /(?:(?![\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Thai}])[\p{L}\p{N}\p{M}]|[.,](?=\d))+|./gsu
/** Texts that share less than this fraction of the shorter one are treated as unrelated, and replaced whole. */
const SHARED_MIN = 1 / 3

/** Returns the changes that turn `old` into `next`, in order. */
export function wordChanges(old: string, next: string): TextChange[] {
  const whole = { at: 0, count: old.length, inserted: next }
  if (old === '' || next === '') return [whole]
  const changes = divided(old, whole, LINES).flatMap((lines) => {
    const words = joinNeighbours(old, divided(old, lines, WORDS))
    const shared = words.reduce((left, { count }) => left - count, lines.count)
    return shared < SHARED_MIN * Math.min(lines.count, lines.inserted.length) ? lines : words
  })
  return joinNeighbours(old, changes)
}

function divided(old: string, { at, count, inserted }: TextChange, pattern: RegExp): TextChange[] {
  const tokens = old.slice(at, at + count).match(pattern) ?? []
  const offsets = [at]
  for (const { length } of tokens) offsets.push((offsets.at(-1) as number) + length)
  return gapsOfAnySize(tokens, inserted.match(pattern) ?? []).map(({ first, end, wanted }) => {
    const [from, to] = [offsets[first] as number, offsets[end] as number]
    return { at: from, count: to - from, inserted: wanted.join('') }
  })
}

/** Diffs two token lists. Long lists are first split at tokens that occur once in each, as in patience diff. */
function gapsOfAnySize(old: readonly string[], next: readonly string[]): Gap[] {
  const anchors = old.length * next.length > PAIRS_MAX ? uniquePairs(old, next) : []
  return [...anchors, [old.length, next.length] as const].flatMap(([end, nextEnd], i) => {
    const [first = 0, nextFirst = 0] = anchors[i - 1]?.map((index) => index + 1) ?? []
    const gaps = gapsBetween(old.slice(first, end), next.slice(nextFirst, nextEnd))
    return gaps.map((gap) => ({ ...gap, first: first + gap.first, end: first + gap.end }))
  })
}

function uniquePairs(old: readonly string[], next: readonly string[]): (readonly [number, number])[] {
  const places = uniquePlaces(next)
  const pairs = Array.from(uniquePlaces(old), ([token, i]) => [i, places.get(token) ?? -1] as const).filter(
    (pair) => !pair.includes(-1),
  )
  const ordered = ascending(pairs.map(([, place]) => place))
  return pairs.filter(([, place]) => ordered.has(place))
}

/** Maps each token to its index, or to -1 if it occurs more than once. */
function uniquePlaces(tokens: readonly string[]): Map<string, number> {
  const places = new Map<string, number>()
  for (const [i, token] of tokens.entries()) places.set(token, places.has(token) ? -1 : i)
  return places
}

/** Merges changes separated only by spaces or punctuation, so that concurrently written phrases do not interleave. */
function joinNeighbours(old: string, changes: readonly TextChange[]): TextChange[] {
  const joined: TextChange[] = []
  for (const change of changes) {
    const last = joined.at(-1)
    const between = last ? old.slice(last.at + last.count, change.at) : ''
    if (!last || /[\p{L}\p{N}]/u.test(between)) joined.push(change)
    else
      joined[joined.length - 1] = {
        at: last.at,
        count: last.count + between.length + change.count,
        inserted: last.inserted + between + change.inserted,
      }
  }
  return joined
}
