/** Computes the differences between two sequences with Myers's algorithm. */
import { type Difference, difference } from '@joinery/core/internal'

/** Elements `from` to `to` of the first sequence become elements `nextFrom` to `nextTo` of the second. */
export interface Hunk {
  readonly from: number
  readonly to: number
  readonly nextFrom: number
  readonly nextTo: number
}

/** The search is quadratic in the number of edits. Above this limit, the whole changed range becomes one hunk. */
const EDITS_MAX = 300

export function diff<E>(a: ArrayLike<E>, b: ArrayLike<E>, isEqual: (a: E, b: E) => boolean = Object.is): Hunk[] {
  const { start, end } = difference(a, b, isEqual)
  const whole = { from: start, to: a.length - end, nextFrom: start, nextTo: b.length - end }
  if (whole.to === start || whole.nextTo === start) return a.length === b.length ? [] : [whole]
  const path = shortestPath(whole, (x, y) => isEqual(a[x] as E, b[y] as E))
  return path === undefined ? [whole] : hunksOf(path)
}

/** Like `difference`, but with `===` inlined: this scans all blocks on each keystroke, so a callback is too slow. */
export function sameEnds(a: readonly object[], b: readonly object[]): Difference {
  const most = Math.min(a.length, b.length)
  let [start, end] = [0, 0]
  while (start < most && a[start] === b[start]) start += 1
  while (start + end < most && a[a.length - end - 1] === b[b.length - end - 1]) end += 1
  return { start, end }
}

/** One insertion or deletion, followed by a run of equal elements that ends at `x` and `y`. */
interface Path {
  readonly previous: Path | undefined
  readonly equal: number
  readonly x: number
  readonly y: number
}

function shortestPath({ from, to, nextFrom, nextTo }: Hunk, isEqualAt: (x: number, y: number) => boolean) {
  const follow = (previous: Path | undefined, x: number, y: number): Path => {
    let equal = 0
    while (x + equal < to && y + equal < nextTo && isEqualAt(x + equal, y + equal)) equal += 1
    return { previous, equal, x: x + equal, y: y + equal }
  }
  // The furthest path for each number of deletions.
  let paths = [follow(undefined, from, nextFrom)]
  for (let edits = 1; edits <= EDITS_MAX; edits += 1) {
    const shorter = paths
    paths = Array.from({ length: edits + 1 }, (_, deletions) => {
      const [deleting, inserting] = [shorter[deletions - 1], shorter[deletions] as Path]
      const isDeletion = deleting !== undefined && (deletions === edits || deleting.x >= inserting.x)
      return isDeletion ? follow(deleting, deleting.x + 1, deleting.y) : follow(inserting, inserting.x, inserting.y + 1)
    })
    const complete = paths.find(({ x, y }) => x === to && y === nextTo)
    if (complete) return complete
  }
  return undefined
}

function hunksOf(last: Path): Hunk[] {
  const hunks: Hunk[] = []
  for (let path = last; path.previous !== undefined; path = path.previous) {
    const { previous, equal, x, y } = path
    const adjacent = equal === 0 ? hunks.pop() : undefined
    hunks.push({ to: x - equal, nextTo: y - equal, ...adjacent, from: previous.x, nextFrom: previous.y })
  }
  return hunks.reverse()
}
