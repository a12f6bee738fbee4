/** Iterates over the matches of a part whose orders are lists of entry numbers. */
import { firstWhere } from '@joinery/core/internal'
import { comparePlaces } from '../entry.ts'
import { Match, type Part, type WalkOptions } from '../part.ts'
import type { Numbers } from './sections.ts'

/**
 * @param keyed the entries that have a sort key, in ascending order.
 * @param natural returns all entries in natural id order, for those without a key. Undefined if all have one.
 */
export function* walkSorted(
  part: Part,
  keyed: Numbers | undefined,
  natural: (() => Numbers) | undefined,
  options: WalkOptions,
): Generator<Match> {
  const { order, among, after } = options
  if (keyed !== undefined && after?.key !== null) {
    const step = order.isDescending ? -1 : 1
    let i = among.findIn(keyed, startOf(part, keyed, options), step)
    for (; i >= 0; i = among.findIn(keyed, i + step, step)) yield new Match(part, keyed[i] as number, options)
  }
  if (natural === undefined) return
  const visited = among.empty()
  visited.addAll(keyed ?? [])
  const unkeyed = among.copy().subtract(visited)
  if (unkeyed.isEmpty) return
  const all = natural()
  for (let i = unkeyed.findIn(all, 0, 1); i >= 0; i = unkeyed.findIn(all, i + 1, 1)) {
    const match = new Match(part, all[i] as number, options)
    if (after?.key !== null || comparePlaces(match.place, after, false) > 0) yield match
  }
}

/** Returns the first position in `keyed` that follows the previous page. */
function startOf(part: Part, keyed: Numbers, { table, order, after }: WalkOptions): number {
  const { length } = keyed
  if (after === undefined) return order.isDescending ? length - 1 : 0
  const compare = (i: number): number => comparePlaces(part.place(keyed[i] as number, order, table), after, false)
  return order.isDescending ? firstWhere(length, (i) => compare(i) >= 0) - 1 : firstWhere(length, (i) => compare(i) > 0)
}
