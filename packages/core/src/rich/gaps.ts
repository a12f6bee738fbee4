/** Diffs the current blocks of a text against the target blocks. */
import { difference } from '../codec/difference.ts'

import { diff, PAIRS_MAX } from '../diff/sequence.ts'
import type { TextChange } from '../diff/words.ts'
import { pushTo } from '../lists.ts'

/** Replaces the blocks `[first, end)` with `wanted`. */
export interface Gap {
  readonly first: number
  readonly end: number
  readonly wanted: readonly string[]
  /** For a deletion: the id of the container that receives concurrently typed text; empty for the top level. */
  readonly home?: string | undefined
  /** The edits of their text, if known. */
  readonly changes?: readonly TextChange[] | undefined
  /** If true, the inserted blocks, such as images or cells, are never merged with adjacent text or lines. */
  readonly isApart?: boolean
}

/** Moves `blocks` in front of the block at index `first`. */
export type Move = readonly [first: number, blocks: readonly number[]]

/** Returns the ranges in which two sequences of blocks differ. `first` is the index of the first present one. */
export function gapsBetween(present: readonly string[], wanted: readonly string[], first: number): Gap[] {
  const { start, end } = difference(present, wanted, (a, b) => a === b)
  const old = present.slice(start, present.length - end)
  const fresh = wanted.slice(start, wanted.length - end)
  const at = first + start
  // Seeds and migrations have always replaced long ranges whole. Empty blocks match nothing, since they all look alike.
  if (old.length * fresh.length > PAIRS_MAX) return [{ first: at, end: at + old.length, wanted: fresh }]
  return diff(old, fresh, (a, b) => a === b && a !== '').map(({ from, to, nextFrom, nextTo }) => {
    return { first: at + from, end: at + to, wanted: fresh.slice(nextFrom, nextTo) }
  })
}

/** Turns a deletion and an insertion of the same blocks into a move. The deletion stays listed. */
export function withMoves(gaps: readonly Gap[], present: readonly string[]): [gaps: Gap[], moves: Move[]] {
  const moves: Move[] = []
  const free = new Map<string, number[]>()
  for (const { first, end, wanted } of gaps) {
    if (wanted.length === 0) for (let i = first; i < end; i += 1) pushTo(free, present[i] as string, i)
  }

  const left = gaps.filter(({ first, end, wanted }) => {
    if (first !== end || wanted.some((units) => units === '' || !free.get(units)?.length)) return true
    const blocks = wanted.map((units) => free.get(units)?.shift())
    if (blocks.includes(undefined)) return true
    moves.push([first, blocks as number[]])
    return false
  })
  return [left, moves]
}

/** Returns the moves that put the blocks listed in `wanted` in that order, and the new order of all blocks. */
export function reordering(
  count: number,
  wanted: readonly number[],
  staying: ReadonlySet<number>,
): [moves: Move[], order: number[]] {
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
  return [[...moves], order.flat()]
}
