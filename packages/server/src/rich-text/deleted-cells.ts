/** Where text goes that others type in blocks which an author deletes, so that no table is torn and no cell shifts. */
import type { Block, Wrapper } from '@joinery/core'
import { CELL, isBlank, isLeaf, kindOfWrapper, ROW, sharedDepth, TABLE } from './block-kinds.ts'
import type { Edits } from './edits.ts'
import { NONE, range } from './flat-text.ts'
import type { MergedBlock } from './merged-blocks.ts'
import type { Versions } from './versions.ts'

type Path = readonly Wrapper[]

const depthOf = (path: Path, kind: string): number => path.findIndex((wrapper) => kindOfWrapper(wrapper) === kind)
const refOf = (path: Path, kind: string): unknown => path[depthOf(path, kind)]?.ref

/**
 * Takes what is left of deleted cells out of their table, and puts it behind that.
 * @param isArranged whether a table has been merged by rows and columns, which has done this already.
 */
export function withoutDeletedCells(
  blocks: readonly MergedBlock[],
  versions: Versions,
  edits: Edits,
  isArranged: (table: unknown) => boolean,
): MergedBlock[] {
  const deleted = deletedCells(versions, edits)
  const isDeleted = ({ inside }: Block): boolean =>
    depthOf(inside, TABLE) >= 0 && deleted.has(refOf(inside, CELL)) && !isArranged(refOf(inside, TABLE))
  const result: MergedBlock[] = []
  let left: MergedBlock[] = []
  for (const [i, block] of blocks.entries()) {
    if (isDeleted(block)) left.push(...outOfTable(block))
    else result.push(block)
    if (left.length > 0 && refOf(blocks[i + 1]?.inside ?? [], TABLE) !== refOf(block.inside, TABLE)) {
      for (const each of left) result.push(each)
      left = []
    }
  }
  return result
}

/** A block of a deleted cell without its table, unless it is empty. */
export function outOfTable(block: MergedBlock): MergedBlock[] {
  if (!isLeaf(block) && isBlank(block) && !block.runs.some(({ embed }) => embed)) return []
  return [{ ...block, inside: block.inside.slice(0, depthOf(block.inside, TABLE)), unchanged: undefined }]
}

/** The cells that the author saw and kept nothing of. */
function deletedCells(versions: Versions, { kept }: Edits): Set<unknown> {
  const { base, shown, current } = versions
  const seen = shown.lines.map(({ start }) => versions.shownInBase(start)).filter((unit) => unit !== NONE)
  const cells = new Set(seen.map((unit) => refOf(base.lineAt(unit).block.inside, CELL)))
  cells.delete(undefined)
  for (const { block, start, end } of current.lines) {
    if (range(start, end).some((unit) => kept[unit] !== NONE)) cells.delete(refOf(block.inside, CELL))
  }
  for (const { start } of versions.sent.lines) {
    const unit = versions.shownInBase(versions.sentInShown(start))
    if (unit !== NONE) cells.delete(refOf(base.lineAt(unit).block.inside, CELL))
  }
  return cells
}

/**
 * The container for text that arrives later in a deleted line. It can only show where the line was, between two blocks.
 * Within a row, a cell of its own would shift the others, so it joins a neighbouring cell.
 */
export function homeOf(block: Block, before: Block | undefined, after: Block | undefined): string {
  const [own, former, following] = [block.inside, before?.inside ?? [], after?.inside ?? []]
  const shared = former.slice(0, sharedDepth(former, following))
  const isOwnCell = [former, following].some((path) => refOf(path, CELL) === refOf(own, CELL))
  const beginsRow = refOf(own, ROW) !== undefined && refOf(own, ROW) === refOf(following, ROW)
  const tears = depthOf(shared, ROW) >= 0 || (depthOf(shared, TABLE) >= 0 && sharedDepth(own, shared) < shared.length)
  const paths = isOwnCell ? [] : tears ? [former, following] : beginsRow ? [following] : []
  return [...paths, own].map((path) => path.at(-1)?.ref).find((ref) => typeof ref === 'string') ?? ''
}

/** Whether a block is in a cell, and another is outside it. */
export function leavesCell({ inside }: Block, other: Block): boolean {
  return refOf(inside, CELL) !== undefined && refOf(inside, CELL) !== refOf(other.inside, CELL)
}
