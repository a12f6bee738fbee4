import type { FieldSpecs } from '@joinery/core'
import { baseOf, type Contents } from '../local/replica-state.ts'

/**
 * Like `baseOf`, but leaves out only as many pending changes as it can. The history may begin after the first of them,
 * if the storage does not know yet that the server has those.
 */
export function earliestBaseOf<S extends FieldSpecs>({ doc, pending }: Contents<S>): readonly Uint8Array[] {
  const baseBehind = (count: number) => baseOf({ doc, pending: pending.slice(count) })
  let base = baseBehind(0)
  for (let [from, to] = [1, pending.length]; base === undefined && from <= to; ) {
    const middle = (from + to) >> 1
    if (baseBehind(middle) === undefined) from = middle + 1
    else if (from === to) base = baseBehind(middle)
    else to = middle
  }
  return base ?? []
}
