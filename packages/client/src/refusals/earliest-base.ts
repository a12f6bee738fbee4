import type { FieldSpecs } from '@joinery/core'
import { baseOf, type Contents } from '../local/replica-state.ts'

/**
 * Like `baseOf`, but keeps the pending changes that predate the retained history and so cannot be excluded. This
 * happens if the server has stored changes that local storage still lists as pending.
 */
export function earliestBaseOf<S extends FieldSpecs>({ doc, pending }: Contents<S>): readonly Uint8Array[] {
  const baseBehind = (count: number) => baseOf({ doc, pending: pending.slice(count) })
  let base = baseBehind(0)
  for (let [from, to] = [1, pending.length]; base === undefined && from <= to;) {
    const middle = (from + to) >> 1
    if (baseBehind(middle) === undefined) from = middle + 1
    else if (from === to) base = baseBehind(middle)
    else to = middle
  }
  return base ?? []
}
