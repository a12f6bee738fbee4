/**
 * Blocks that several people insert at one place at the same time. The text has them in the order of their authors' ids, which can tear a list, or a row of a
 * table. They show in an order that keeps containers whole: first those that go on with the containers before them, last those that begin the ones behind.
 */
import { firstWhere } from '../search.ts'
import type { Wrapper } from './blocks.ts'

/** What is known of the blocks in the order of the text. */
export interface Row {
  /** The containers around a block, the outermost first. */
  around(block: number): readonly Wrapper[]
  /** Whether two blocks were inserted at one place at the same time. */
  areConcurrent(a: number, b: number): boolean
}

/** More torn containers than this are left as they are, as each may cost a walk through the history of the text. */
const TORN_MAX = 50

/** Sorts blocks by their numbers; undefined where nothing is torn. */
export function keepWhole(blocks: readonly number[], row: Row): readonly number[] | undefined {
  let order: number[] | undefined
  /** Where containers ended. */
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

/** The blocks that were inserted at one place, where a container goes on that has ended before. */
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

/** How far something holds that holds up to some distance. */
function reach(holds: (distance: number) => boolean): number {
  let far = 1
  while (holds(far)) far *= 2
  return firstWhere(far - 1, (i) => !holds(i + 1))
}

/** Each author has kept containers whole, so what one of them inserted stays in its order. */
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

/** How many containers two blocks have in common. */
function sharedBy(a: readonly Wrapper[], b: readonly Wrapper[]): number {
  let depth = 0
  while (depth < a.length && a[depth]?.ref === b[depth]?.ref) depth += 1
  return depth
}
