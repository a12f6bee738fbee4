/**
 * Blocks inserted concurrently at one position are stored in actor id order, which can split a list or table row. This
 * module reorders them for display to keep containers contiguous: blocks that continue the preceding containers come
 * first, and blocks that start the following containers come last.
 */
import { firstWhere } from '../lists.ts'
import { sharedBy, type Wrapper } from './blocks.ts'

/** Queries about blocks, by their index in the stored text. */
export interface Row {
  /** Returns the containers that enclose a block, outermost first. */
  around(block: number): readonly Wrapper[]
  /** Whether two blocks were inserted concurrently at the same position. */
  areConcurrent(a: number, b: number): boolean
}

/** The maximum number of split containers to repair, because each may require a walk through the text's history. */
const TORN_MAX = 50

/** Reorders block indices to keep containers contiguous. Returns undefined if nothing was reordered. */
export function keepWhole(blocks: readonly number[], row: Row): readonly number[] | undefined {
  let order: number[] | undefined
  /** The index of the last block of each container that has ended. */
  const ends = new Map<unknown, number>()
  let before: readonly Wrapper[] = []
  let count = 0
  for (let at = 0; at < blocks.length; at += 1) {
    let around = row.around((order ?? blocks)[at] as number)
    if (around === before) continue
    const depth = sharedBy(before, around)
    for (const { ref } of before.slice(depth)) ends.set(ref, at - 1)
    const torn = around.slice(depth).find(({ ref }) => ends.has(ref))
    if (torn) count += 1
    const place = torn && count <= TORN_MAX && placeOf(order ?? blocks, ends.get(torn.ref) as number, at, row)
    if (place) {
      order ??= [...blocks]
      sortPlace(order, place, row)
      at = Math.max(at, place.end - 1)
      around = row.around(order[at] as number)
    }
    before = around
  }
  return order
}

interface Place {
  readonly start: number
  readonly end: number
}

/** Returns the range of concurrently inserted blocks that interrupts a container between `ended` and `again`. */
function placeOf(order: readonly number[], ended: number, again: number, row: Row): Place | undefined {
  const isOne = (a: number, b: number): boolean => {
    return a >= 0 && b < order.length && row.areConcurrent(order[a] as number, order[b] as number)
  }
  const pairs = [
    [ended + 1, again],
    [ended, again - 1],
  ] as const
  const [first, last] = pairs.find(([a, b]) => isOne(a, b)) ?? []
  if (first === undefined || last === undefined) return undefined
  const start = first - reach((by) => isOne(first - by, last))
  return { start, end: last + reach((by) => isOne(first, last + by)) + 1 }
}

/** Returns the largest distance for which a monotonic predicate holds, using exponential search. */
function reach(holds: (distance: number) => boolean): number {
  let far = 1
  while (holds(far)) far *= 2
  return firstWhere(far - 1, (i) => !holds(i + 1))
}

/** Sorts concurrent blocks by container. Blocks by one author are already sorted, and are not reordered. */
function sortPlace(order: number[], { start, end }: Place, row: Row): void {
  const [former, following] = [order[start - 1], order[end]].map((block) =>
    block === undefined ? [] : row.around(block),
  )
  const closeness = (block: number): number => {
    const around = row.around(block)
    return sharedBy(former as readonly Wrapper[], around) - sharedBy(following as readonly Wrapper[], around)
  }
  const sorted = order.slice(start, end).sort((a, b) => closeness(b) - closeness(a))
  order.splice(start, end - start, ...sorted)
}
