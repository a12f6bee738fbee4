/** Undo restores text as a copy with new ids. Without that undo, edits of the copy apply to the original. */
import { formatElementId } from '../kernel/lists/element-id.ts'
import * as $ from '../kernel/members.ts'
import type { IdMap, Target } from '../kernel/repetition.ts'
import type { Text } from '../types/text.ts'

/** The runs of each text that have been looked at. */
const seen = new WeakMap<Target, Set<string>>()

export function pairRestored(was: Target, to: Target, ids: IdMap): void {
  const restored = (was as unknown as Text).units.copies
  const runs = seen.get(was) ?? new Set()
  seen.set(was, runs)
  const idOf = (element: number): string => formatElementId(was[$.place].site, element)
  const pair = (original: number, copy: number): void => {
    const index = ids.indexIn(to, idOf(copy)) === undefined ? ids.indexIn(to, idOf(original)) : undefined
    if (index !== undefined) ids.pair([idOf(copy)], [to.idAt(index)])
  }
  for (const { first, count } of restored.copies.runs()) {
    restored.trace(first, count, (copy, offset, size) => {
      const name = `${first + offset} ${copy} ${size}`
      if (runs.has(name)) return
      runs.add(name)
      for (let i = 0; i < size; i += 1) pair(first + offset + i, copy + i)
    })
  }
}
