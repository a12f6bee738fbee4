/** Diffs the current blocks of a text against the target blocks. */
import { type Difference, difference } from '../codec/difference.ts'
import { ascending } from '../diff/order.ts'
import { diff, PAIRS_MAX } from '../diff/sequence.ts'
import { pushTo } from '../lists.ts'
import type { Block } from './blocks.ts'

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
  const old = present.slice(start, present.length - end)
  const fresh = wanted.slice(start, wanted.length - end)
  // Seeds and migrations have always replaced long ranges whole. Empty blocks match nothing, since they all look alike.
  if (old.length * fresh.length > PAIRS_MAX) return [{ first: start, end: start + old.length, wanted: fresh }]
  return diff(old, fresh, (a, b) => a === b && a !== '').map(({ from, to, nextFrom, nextTo }) => {
    return { first: start + from, end: start + to, wanted: fresh.slice(nextFrom, nextTo) }
  })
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
