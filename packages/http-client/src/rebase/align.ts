/** Finds the elements of a list or text in a later value. The API has no ids for nested ones, so content decides. */
import type { JsonValue } from '@joinery/core'
import { isObject, matchElements } from '@joinery/core/internal'
import { diff, type Hunk, wordChanges } from '@joinery/core/internal/diff'

/** The new index of each old element, or undefined if it was not found. */
export type Alignment = (number | undefined)[]

/** Passages that share less than this fraction of the shorter one have letters in common only by chance. */
const SHARED_MIN = 2 / 3

/** Includes elements that were edited. One that has a single value cannot be told from its replacement. */
export function alignLists(before: readonly JsonValue[], after: readonly JsonValue[]): Alignment {
  // Unwrapped, scalars could be matched by position, as the members of a tuple.
  const wrap = (value: JsonValue): JsonValue => (typeof value === 'object' && value ? value : [JSON.stringify(value)])
  const alignment: Alignment = before.map(() => undefined)
  for (const [to, origin] of matchElements(before.map(wrap), after.map(wrap)).entries()) {
    if (!origin) continue
    const old = before[origin.from]
    if (!(origin.replaces && isObject(old) && Object.keys(old).length > 1)) alignment[origin.from] = to
  }
  return alignment
}

export function alignTexts(before: string, after: string): Alignment {
  const alignment: Alignment = []
  let next = 0
  for (const { at, count, inserted } of wordChanges(before, after)) {
    // Compare code points, so that no surrogate pair is split.
    const old = [...before.slice(at, at + count)]
    const now = [...inserted]
    for (const { from, to, nextFrom, nextTo } of changedLetters(old, now)) {
      const start = at + old.slice(0, from).join('').length
      while (alignment.length < start) alignment.push(next++)
      for (const _ of old.slice(from, to).join('').split('')) alignment.push(undefined)
      next += now.slice(nextFrom, nextTo).join('').length
    }
  }
  while (alignment.length < before.length) alignment.push(next++)
  return alignment
}

function changedLetters(before: readonly string[], after: readonly string[]): Hunk[] {
  const hunks = diff(before, after)
  if (hunks.length < 2) return hunks
  const { from, nextFrom } = hunks[0] as Hunk
  const { to, nextTo } = hunks.at(-1) as Hunk
  const shared = hunks.reduce((left, hunk) => left - hunk.to + hunk.from, to - from)
  return shared < SHARED_MIN * Math.min(to - from, nextTo - nextFrom) ? [{ from, to, nextFrom, nextTo }] : hunks
}
