/** Summarizes consecutive changes for an entry of a document's history. */
import { isSameJson } from '../codec/difference.ts'
import type { Patch } from '../kernel/patch.ts'
import type { ChangeHeader } from './change.ts'

type IdRange = Pick<ChangeHeader, 'actor' | 'first'> & { readonly last: number }

/** Returns the id ranges that the changes used. */
export function idRangesOf(headers: readonly ChangeHeader[]): readonly IdRange[] {
  const ranges: IdRange[] = []
  for (const { actor, first, length } of headers) {
    const before = ranges.at(-1)
    const isNext = before?.actor === actor && before.last + 1 === first
    if (isNext) ranges.pop()
    ranges.push({ actor, first: isNext ? before.first : first, last: first + length - 1 })
  }
  return ranges
}

/** Merges adjacent patches where one continues the other, such as typed characters. */
export function joinPatches(patches: readonly Patch[]): readonly Patch[] {
  const joined: Patch[] = []
  for (const patch of patches) {
    const last = joined.at(-1)
    const both = last?.type === patch.type && isSameJson(last.path, patch.path) ? join(last, patch) : undefined
    if (both === undefined) joined.push(patch)
    else joined[joined.length - 1] = both
  }
  return joined
}

function join(first: Patch, second: Patch): Patch | undefined {
  if (second.type === 'set') return second
  if (first.type === 'delete' && second.type === 'delete') {
    const isNext = second.index === first.index || second.index + second.count === first.index
    return isNext ? { ...second, count: first.count + second.count } : undefined
  }
  if (first.type !== 'insert' || second.type !== 'insert') return undefined
  const [before, typed] = [first.value, second.value]
  const isTyped =
    typeof before === 'string' && typeof typed === 'string' && second.index === first.index + before.length
  return isTyped ? { ...first, value: before + typed } : undefined
}
