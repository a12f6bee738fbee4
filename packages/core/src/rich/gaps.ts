/** Compares the blocks that a text has with those that it shall have. */
import { type Difference, difference } from '../codec/difference.ts'
import { pushTo } from '../lists.ts'
import { firstWhere } from '../search.ts'
import type { Block } from './blocks.ts'

/** More pairs of blocks than this are not compared one by one. */
export const PAIRS_MAX = 250_000

/** Blocks that are replaced by others: from the first to before `end`. */
export interface Gap {
  readonly first: number
  readonly end: number
  readonly wanted: readonly string[]
  /** If they are deleted: the id of the container in which text shows that others write there; empty for none. */
  readonly home?: string | undefined
  /** If they are edited: how many units stay at each end. By default, all that are alike. */
  readonly kept?: Difference
  /** If they are edited: whether the writer has only their new text, which may differ in several places. */
  readonly isRewritten?: boolean
  /** If they are new: whether they must not take the text or the line of a neighbour, as images and cells. */
  readonly isApart?: boolean
}

/** Blocks that shall show before another one. */
interface Move {
  readonly first: number
  readonly blocks: readonly number[]
}

export interface Plan {
  /** Moves that are made first. The other members count the blocks in the resulting order. */
  readonly reorder?: readonly Move[]
  readonly gaps: readonly Gap[]
  readonly moves: readonly Move[]
}

/** Text that others type in a deleted block stays in its container. */
export const homeOf = ({ inside }: Block): string => `${inside.at(-1)?.ref ?? ''}`

export const removalOf = (block: Block, first: number): Gap => ({
  first,
  end: first + 1,
  wanted: [],
  home: homeOf(block),
})

/** What differs between two rows of blocks. */
export function gapsBetween(present: readonly string[], wanted: readonly string[]): Gap[] {
  const { start, end } = difference(present, wanted, (a, b) => a === b)
  const [old, fresh] = [present.slice(start, present.length - end), wanted.slice(start, wanted.length - end)]
  const common = old.length * fresh.length > PAIRS_MAX ? [] : commonBlocks(old, fresh)
  const gaps: Gap[] = []
  let [i, k] = [0, 0]
  for (const [a, b] of [...common, [old.length, fresh.length] as const]) {
    if (a > i || b > k) gaps.push({ first: start + i, end: start + a, wanted: fresh.slice(k, b) })
    i = a + 1
    k = b + 1
  }
  return gaps
}

/** The longest row of blocks that both have in the same order, as pairs of places. */
function commonBlocks(a: readonly string[], b: readonly string[]): (readonly [number, number])[] {
  const width = b.length + 1
  const lengths = new Uint32Array((a.length + 1) * width)
  for (let i = a.length - 1; i >= 0; i -= 1) {
    for (let k = b.length - 1; k >= 0; k -= 1) {
      const here = i * width + k
      // Empty blocks say nothing about what belongs together.
      lengths[here] =
        a[i] === b[k] && a[i] !== ''
          ? (lengths[here + width + 1] as number) + 1
          : Math.max(lengths[here + 1] as number, lengths[here + width] as number)
    }
  }
  const pairs: (readonly [number, number])[] = []
  for (let i = 0, k = 0; i < a.length && k < b.length; ) {
    const here = i * width + k
    if (a[i] === b[k] && a[i] !== '') pairs.push([i++, k++])
    else if ((lengths[here + 1] as number) > (lengths[here + width] as number)) k += 1
    else i += 1
  }
  return pairs
}

/** Finds blocks that are taken away in one place and wanted in another. */
export function withMoves(gaps: readonly Gap[], present: readonly string[]): Plan {
  const moves: Move[] = []
  const free = new Map<string, number[]>()
  for (const { first, end, wanted } of gaps) {
    if (wanted.length === 0) for (let i = first; i < end; i += 1) pushTo(free, present[i] as string, i)
  }
  const moved = new Set<number>()
  const left = gaps.filter(({ first, end, wanted }) => {
    if (first !== end || wanted.some((units) => units === '' || (free.get(units) ?? []).length === 0)) return true
    const blocks = wanted.map((units) => free.get(units)?.shift())
    if (blocks.includes(undefined)) return true
    moves.push({ first, blocks: blocks as number[] })
    for (const block of blocks as number[]) moved.add(block)
    return false
  })
  return { gaps: left.flatMap((gap) => withoutMoved(gap, moved)), moves }
}

function withoutMoved(gap: Gap, moved: ReadonlySet<number>): Gap[] {
  if (gap.wanted.length > 0) return [gap]
  const gaps: Gap[] = []
  for (let i = gap.first; i < gap.end; i += 1) if (!moved.has(i)) gaps.push({ ...gap, first: i, end: i + 1 })
  return gaps
}

/** The longest ascending subsequence of distinct numbers. */
export function ascending(numbers: readonly number[]): Set<number> {
  const ends: number[] = []
  const previous = new Map<number, number | undefined>()
  for (const number of numbers) {
    const length = firstWhere(ends.length, (i) => (ends[i] as number) > number)
    previous.set(number, ends[length - 1])
    ends[length] = number
  }
  const found = new Set<number>()
  for (let number = ends.at(-1); number !== undefined; number = previous.get(number)) found.add(number)
  return found
}

/** The moves that put blocks into an order, which may leave some out, and the resulting order of all. */
export function reordering(
  count: number,
  wanted: readonly number[],
  staying: ReadonlySet<number> = ascending(wanted),
): { reorder: Move[]; order: number[] } {
  const moves = new Map<number, number[]>()
  let first = 0
  for (const block of wanted) {
    if (staying.has(block)) first = block + 1
    else pushTo(moves, first, block)
  }
  const moved = new Set([...moves.values()].flat())
  const order = Array.from({ length: count + 1 }, (_, i) => [
    ...(moves.get(i) ?? []),
    ...(i < count && !moved.has(i) ? [i] : []),
  ])
  return { reorder: Array.from(moves, ([first, blocks]) => ({ first, blocks })), order: order.flat() }
}
