/** Replaces blocks of a rich text by writing only the difference, so that concurrent edits merge as intended. */

import { applyEdits, editsFor, insertBlocks } from './block-edits.ts'
import { hasMoves, keepingOrder, moveAll, restoreOrder, storeOrder } from './block-order.ts'
import { type Block, unitsOf } from './blocks.ts'
import { ContainerMatch } from './containers.ts'
import { formatChanges, type Knows } from './format-changes.ts'
import type { FormatWriter } from './format-writer.ts'
import type { Wanted } from './formats.ts'
import { restoreMarkers, undelete } from './loose-blocks.ts'
import { INSIDE } from './names.ts'
import { type BlockMatch, planOf } from './plan.ts'
import { deletesFirst, type StoredBlock } from './stored-blocks.ts'
import type { JoinedBlock } from './tables/place-cells.ts'
import { deleteBlocksOnUndo } from './undone-blocks.ts'
import { keepsReleasedBytes } from './units.ts'

/** What an editor knows about the edit with which it replaces blocks. */
export interface WriteOptions {
  /** The first changed position, if known. Resolves ambiguous diffs, such as typing a repeated character. */
  readonly at?: number | undefined
  /** Whether the editor supports a type. Unsupported types are preserved even if the new blocks omit them. */
  readonly knows?: Knows
}

export interface MatchedWrite extends WriteOptions {
  /** With a match, all retained containers must be given by id. Otherwise new ones are matched with existing ones. */
  readonly match?: BlockMatch | undefined
}

/** Replaces the blocks `[first, end)` with `wanted`, preserving node and mark types that `knows` rejects. */
export function replaceBlocks(
  writer: FormatWriter,
  first: number,
  end: number,
  wanted: readonly Block[],
  { at, knows = () => true, match }: MatchedWrite = {},
): void {
  const { index, text } = writer
  const [top] = end === 0 ? index.blocks(0, 1) : []
  if (top?.from === 0 && top.inside === undefined && !match?.origins[0]) {
    // The first block has no start marker to insert before, so rewrite it together with the new blocks.
    replaceBlocks(writer, 0, 1, [...wanted, { ...top, inside: [] }], { at, knows, match: match && { origins: [] } })
    return
  }
  const isFixed = keepsReleasedBytes(text)
  const old = index.blocks(first, end)
  // Typing replaces exactly one block, and keeps its nesting depth.
  const isTyping =
    end - first === 1 &&
    wanted.length === 1 &&
    old[0] &&
    index.containers.around(old[0].inside).length === wanted[0]?.inside.length
  const [reorder, moves, gaps] = planOf(old, wanted.map(unitsOf), match)
  const write = (): void => {
    const present = index.blocks(first, end)
    // A deleted first block shows while it has text or is the only one. The write must not hide it again.
    if (
      (!isTyping && !isFixed && text.length === 0) ||
      present.some(({ from, to, isLoose }) => from === 0 && to > 0 && !isLoose)
    )
      undelete(writer, (start) => start < (isFixed ? 0 : 1))
    if (present.some(({ isLoose }) => isLoose)) keepingOrder(writer, () => restoreMarkers(writer, first, end), true)()
    const [former] = index.blocks(Math.max(0, first - 1), first)
    const [following] = index.blocks(end, end + 1)
    moveAll(writer, reorder, index.blocks(first, end), former)
    const ordered = index.blocks(first, end)
    // Moves do not change stored positions, so these blocks stay valid for the edits.
    moveAll(writer, moves, ordered, former)
    applyEdits(
      writer,
      gaps.flatMap((gap) =>
        gap.first === gap.end
          ? insertBlocks(writer, ordered[gap.first - 1] ?? former, ordered[gap.first] ?? following, gap)
          : editsFor(writer, gap, ordered.slice(gap.first, gap.end), at),
      ),
    )
    const blocks = index.blocks(first, first + wanted.length)
    writer.writeAll(formatChanges(blocks, wanted, knows))
    writeContainers(writer, blocks, wanted, [former, following], first < end && !match)
    if (isTyping && present[0]?.type === wanted[0]?.type && !gaps[0]?.isApart) return
    deleteBlocksOnUndo(writer, [former, ...present, following], first, first + wanted.length)
  }
  if (isTyping) write()
  else {
    storeOrder(writer)
    index.whileTorn(write)
    // A deleted first block stays behind when its container moves. The container then looks split and its lines get
    // reordered, so restore the intended order.
    if (index.rare.some(deletesFirst) && (hasMoves(index) || !isFixed))
      restoreOrder(
        writer,
        index.whileTorn(() => index.order),
      )
  }
}

function writeContainers(
  writer: FormatWriter,
  present: readonly StoredBlock[],
  wanted: readonly Block[],
  others: readonly (StoredBlock | undefined)[],
  replaces: boolean,
): void {
  const { containers } = writer.index
  const match = new ContainerMatch(containers)
  match.keep(wanted.flatMap(({ inside }) => inside))
  for (const other of others) match.leave(containers.around(other?.inside))
  // Skip matching for pure insertions, which may land in the range of an unrelated container.
  if (replaces)
    for (const [i, { inside }] of present.entries()) match.match(containers.around(inside), (wanted[i] as Block).inside)
  const changes: Wanted[] = []
  for (const [i, { from, to, inside }] of present.entries()) {
    const { inside: around, isJoined: yields }: JoinedBlock = wanted[i] as Block
    const innermost = match.apply(around)
    if (innermost !== inside) changes.push({ name: INSIDE, value: innermost ?? null, from: from - 1, to, yields })
  }
  writer.writeAll(changes)
}
