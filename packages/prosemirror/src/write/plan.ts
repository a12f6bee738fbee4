/** Plans which stored blocks to replace. Text alone cannot show which of several equal or empty cells is new. */
import type { Block } from '@joinery/core'
import {
  ascending,
  type BlockGap,
  gapsBetween,
  type PlannedWrite,
  removalOf,
  reordering,
  unitsOf,
  withMoves,
} from '@joinery/core/internal'

/** A block's index before (`former`) and after (`wanted`) an edit. */
export interface Kept {
  readonly former: number
  readonly wanted: number
  readonly isMoved: boolean
  readonly isInCell: boolean
}

export interface Lineage {
  /** The blocks that were neither split nor joined. */
  readonly kept: readonly Kept[]
  /** The indices of new blocks, each with whether it needs its own line, as images and cells do. */
  readonly added: ReadonlyMap<number, boolean>
  /** Maps a new block to the old one whose trailing text moved into it. Empty blocks may replace the old one. */
  readonly pulled: ReadonlyMap<number, number>
}

/** Plans a write, diffing only the ranges between blocks that are unchanged or stayed in their table cells. */
export function planAround(
  { kept, added, pulled }: Lineage,
  blocks: readonly Block[],
  wanted: readonly Block[],
): NonNullable<PlannedWrite['plan']> {
  const next = wanted.map(unitsOf)
  const isEdited = (each: Kept): boolean => unitsOf(blocks[each.former] as Block) !== next[each.wanted]
  const same = kept.filter((each) => each.isInCell || !isEdited(each))
  const staying = ascending(same.flatMap(({ former, isMoved }) => (isMoved ? [] : former)))
  const { reorder, order } = reordering(
    blocks.length,
    same.map(({ former }) => former),
    staying,
  )
  const ranks = new Map(order.map((block, rank) => [block, rank]))
  const present = order.map((block) => blocks[block] as Block)
  const old = present.map(unitsOf)
  const borders = same.map((each) => [ranks.get(each.former) as number, each.wanted] as const)
  const gaps = [...borders, [old.length, next.length] as const].flatMap(([end, nextEnd], i): BlockGap[] => {
    const [first = 0, nextFirst = 0] = borders[i - 1]?.map((block) => block + 1) ?? []
    const texts = next.slice(nextFirst, nextEnd)
    const needsLine = texts.map((_, k) => added.get(nextFirst + k))
    const isBlank = texts.every((units) => units === '')
    const isApart = isBlank ? needsLine.includes(true) : first === end && !needsLine.includes(false)
    if (isApart && !needsLine.includes(undefined))
      return [
        { first: end, end, wanted: texts, isApart: true },
        ...present
          .slice(first, end)
          .map((block, k) => removalOf(displaced(block, wanted[nextFirst] as Block), first + k)),
      ]
    const joined = texts.findIndex((_, k) => ranks.get(pulled.get(nextFirst + k) ?? -1) === end - 1) + 1
    if (first < end && joined > 0 && joined < texts.length)
      return [
        { first: end, end, wanted: texts.slice(joined) },
        { first, end, wanted: texts.slice(0, joined) },
      ]
    return gapsBetween(old.slice(first, end), texts).map((gap) => ({
      ...gap,
      first: first + gap.first,
      end: first + gap.end,
    }))
  })
  const edits = borders.flatMap(([first, i]) =>
    old[first] === next[i] ? [] : { first, end: first + 1, wanted: next.slice(i, i + 1) },
  )
  // Apply text edits after block insertions, so that text appended to a block ends up before the new blocks.
  const plan = withMoves([...gaps.flatMap((gap) => withHomes(gap, present)), ...edits], old)
  return { ...plan, reorder }
}

/**
 * Lifts a removed block out of its BlockNote container if its successor reuses that container. Text that others type
 * concurrently in the removed block then appears outside the container.
 */
function displaced(block: Block, successor: Block): Block {
  const own = block.inside.at(-1)
  const isTaken = own?.type === 'blockContainer' && successor.inside.some(({ ref }) => ref === own.ref)
  return isTaken ? { ...block, inside: block.inside.slice(0, -1) } : block
}

function withHomes(gap: BlockGap, present: readonly Block[]): BlockGap[] {
  return gap.wanted.length > 0 || gap.home !== undefined
    ? [gap]
    : present.slice(gap.first, gap.end).map((block, i) => removalOf(block, gap.first + i))
}
