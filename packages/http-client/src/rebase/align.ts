/** Finds the elements of a list or text in a later value. The API has no ids for nested ones, so content decides. */
import type { JsonValue } from '@joinery/core'
import { canonicalJson, commonPairs, difference, isObject, matchElements, wordChanges } from '@joinery/core/internal'

/** The new index of each old element, or undefined if it was not found. */
export type Alignment = (number | undefined)[]

/** Larger changed passages are not compared character by character. */
const PAIRS_MAX = 250_000
/** Passages that share less than this fraction of the shorter one have letters in common only by chance. */
const SHARED_MIN = 2 / 3

/** Includes elements that were edited. One that has a single value cannot be told from its replacement. */
export function alignLists(before: readonly JsonValue[], after: readonly JsonValue[]): Alignment {
  // Unwrapped, scalars could be matched by position, as the members of a tuple.
  const wrap = (value: JsonValue): JsonValue => (typeof value === 'object' && value ? value : [canonicalJson(value)])
  const alignment: Alignment = before.map(() => undefined)
  for (const [to, origin] of matchElements(before.map(wrap), after.map(wrap)).entries()) {
    if (origin === undefined) continue
    const old = before[origin.from]
    if (!(origin.replaces && isObject(old) && Object.keys(old).length > 1)) alignment[origin.from] = to
  }
  return alignment
}

export function alignTexts(before: string, after: string): Alignment {
  const alignment: Alignment = []
  let shift = 0
  for (const { at, count, inserted } of wordChanges(before, after)) {
    while (alignment.length < at) alignment.push(alignment.length + shift)
    for (const to of alignPassages([...before.slice(at, at + count)], [...inserted])) {
      alignment.push(to === undefined ? undefined : at + shift + to)
    }
    shift += inserted.length - count
  }
  while (alignment.length < before.length) alignment.push(alignment.length + shift)
  return alignment
}

/** Takes code points, so that no surrogate pair is split, and aligns code units. */
function alignPassages(before: readonly string[], after: readonly string[]): Alignment {
  const { start, end } = difference(before, after, Object.is)
  const middle = new Map(
    commonCharacters(before.slice(start, before.length - end), after.slice(start, after.length - end)),
  )
  const find = (i: number): number | undefined => {
    if (i < start) return i
    if (i >= before.length - end) return i + after.length - before.length
    const found = middle.get(i - start)
    return found === undefined ? undefined : start + found
  }
  const offsets = [0]
  for (const { length } of after) offsets.push((offsets.at(-1) as number) + length)
  return before.flatMap(({ length }, i) => {
    const to = find(i)
    return Array.from({ length }, (_, unit) => (to === undefined ? undefined : (offsets[to] as number) + unit))
  })
}

function commonCharacters(a: readonly string[], b: readonly string[]): (readonly [number, number])[] {
  const pairs = a.length * b.length <= PAIRS_MAX ? commonPairs(a, b) : []
  return pairs.length >= SHARED_MIN * Math.min(a.length, b.length) ? pairs : []
}
