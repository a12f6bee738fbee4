/**
 * Sorts table rows into canonical order: by actor id, then counter, then key. Rows are usually almost sorted. They are
 * packed into numbers, which engines sort several times faster than with a comparator.
 */
import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import { firstWhere } from '../../lists.ts'
import type { Site } from '../site.ts'

export interface WriteRows {
  /** The number of rows, including free rows. */
  readonly count: number
  /** The dot of each stamp. */
  readonly dots: readonly number[]
  /** Each row's index into `dots`; negative for a free row. */
  readonly stampOf: Int32Array
  readonly keys: readonly string[]
}

/** The table is worth rebuilding if more than `1 / IN_ORDER_MIN` of its rows are out of order. */
const IN_ORDER_MIN = 8

/** Whether enough rows are out of order that the table should be rebuilt in sorted order. */
export function isFarFromOrder(rows: Int32Array): boolean {
  let jumps = 0
  for (let i = 1; i < rows.length; i += 1) if ((rows[i] as number) < (rows[i - 1] as number)) jumps += 1
  return jumps * IN_ORDER_MIN > rows.length
}

/** The rows in use, in canonical order. */
export function rowsInOrder(site: Site, { count, dots, stampOf, keys }: WriteRows): Int32Array {
  const ranks = ranksOf(places(site, dots))
  // Each sort key packs the dot's rank and the row into one number.
  const order = new Float64Array(count)
  let used = 0
  let isAscending = true
  for (let row = 0; row < count; row += 1) {
    const stamp = stampOf[row] as number
    if (stamp < 0) continue
    const place = (ranks[stamp] as number) * count + row
    if (used > 0 && place < (order[used - 1] as number)) isAscending = false
    order[used++] = place
  }
  const sorted = order.subarray(0, used)
  if (!isAscending) sorted.sort()
  const rows = new Int32Array(used)
  for (let from = 0, to = 0; from < used; from = to) {
    const rank = Math.floor((sorted[from] as number) / count)
    const next = (rank + 1) * count
    let isByKey = true
    for (; to < used && (sorted[to] as number) < next; to += 1) {
      const row = (sorted[to] as number) - rank * count
      if (to > from && (keys[row] as string) < (keys[rows[to - 1] as number] as string)) isByKey = false
      rows[to] = row
    }
    if (!isByKey) sortByKey(rows.subarray(from, to), keys)
  }
  return rows
}

function sortByKey(rows: Int32Array, keys: readonly string[]): void {
  // With a comparator, sorting a plain array copy is faster than sorting the typed array.
  rows.set(Array.from(rows).sort((a, b) => ((keys[a] as string) < (keys[b] as string) ? -1 : 1)))
}

/** Returns a numeric sort key for each dot, ordered by actor id, then counter. */
function places(site: Site, dots: readonly number[]): Float64Array {
  const ranks: number[] = []
  const actors = [...new Set(dots.map(dotActor))]
  for (const [rank, actor] of actors.sort(site.actors.compare).entries()) ranks[actor] = rank
  return Float64Array.from(dots, (dot) => packDot(ranks[dotActor(dot)] as number, dotCounter(dot)))
}

/** Replaces each sort key with its rank, which is small enough to be packed with a row number. */
function ranksOf(all: Float64Array): Int32Array {
  const sorted = all.slice().sort()
  return Int32Array.from(all, (place, i) =>
    sorted[i] === place && sorted[i - 1] !== place
      ? i
      : firstWhere(sorted.length, (at) => (sorted[at] as number) >= place),
  )
}
