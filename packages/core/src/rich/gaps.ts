/** Diffs the current blocks of a text against the target blocks. */
import { type Difference, difference } from '../codec/difference.ts'
import { firstWhere, pushTo } from '../lists.ts'
import type { Block } from './blocks.ts'

/** The maximum number of block pairs that are compared individually. */
export const PAIRS_MAX = 250_000

/** Replaces the blocks `[first, end)` with `wanted`. */
export interface Gap {
  readonly first: number
  readonly end: number
  readonly wanted: readonly string[]
  /** For a deletion: the id of the container that receives concurrently typed text; empty for the top level. */
  readonly home?: string | undefined
  /** For an edit: how many code units to keep at each end. Defaults to the common prefix and suffix. */
  readonly kept?: Difference
  /** For an edit: whether the edited position is unknown, so that the text must be diffed word by word. */
  readonly isRewritten?: boolean
  /** If true, the inserted blocks, such as images or cells, are never merged with adjacent text or lines. */
  readonly isApart?: boolean
}

/** Moves `blocks` in front of the block at index `first`. */
interface Move {
  readonly first: number
  readonly blocks: readonly number[]
}

export interface Plan {
  /** Moves to apply first. The block indices in `gaps` and `moves` refer to the resulting order. */
  readonly reorder?: readonly Move[]
  readonly gaps: readonly Gap[]
  readonly moves: readonly Move[]
}

/** Returns the id of a block's innermost container, where concurrently typed text goes if the block is deleted. */
export const homeOf = ({ inside }: Block): string => `${inside.at(-1)?.ref ?? ''}`

export const removalOf = (block: Block, first: number): Gap => ({
  first,
  end: first + 1,
  wanted: [],
  home: homeOf(block),
})

/** Returns the ranges in which two sequences of blocks differ. */
export function gapsBetween(present: readonly string[], wanted: readonly string[]): Gap[] {
  const { start, end } = difference(present, wanted, (a, b) => a === b)
  const [old, fresh] = [present.slice(start, present.length - end), wanted.slice(start, wanted.length - end)]
  // Do not match empty blocks: they all look alike.
  const common = old.length * fresh.length > PAIRS_MAX ? [] : longestCommon(old, fresh, '')
  const gaps: Gap[] = []
  let [i, k] = [0, 0]
  for (const [a, b] of [...common, [old.length, fresh.length] as const]) {
    if (a > i || b > k) gaps.push({ first: start + i, end: start + a, wanted: fresh.slice(k, b) })
    i = a + 1
    k = b + 1
  }
  return gaps
}

/** Returns the longest common subsequence of two lists, as pairs of indices. `ignored` matches nothing. */
export function longestCommon(
  a: readonly string[],
  b: readonly string[],
  ignored?: string,
): (readonly [number, number])[] {
  const width = b.length + 1
  const lengths = new Uint32Array((a.length + 1) * width)
  for (let i = a.length - 1; i >= 0; i -= 1) {
    for (let k = b.length - 1; k >= 0; k -= 1) {
      const here = i * width + k
      lengths[here] =
        a[i] === b[k] && a[i] !== ignored
          ? (lengths[here + width + 1] as number) + 1
          : Math.max(lengths[here + 1] as number, lengths[here + width] as number)
    }
  }
  const pairs: (readonly [number, number])[] = []
  for (let i = 0, k = 0; i < a.length && k < b.length; ) {
    const here = i * width + k
    if (a[i] === b[k] && a[i] !== ignored) pairs.push([i++, k++])
    else if ((lengths[here + 1] as number) > (lengths[here + width] as number)) k += 1
    else i += 1
  }
  return pairs
}

/** Turns a deletion and an insertion of the same blocks into a move. */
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

/** Returns the moves that put the blocks listed in `wanted` in that order, and the new order of all blocks. */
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
