/** Relocates text typed concurrently in deleted blocks, so that tables stay intact and cells do not shift. */
import type { Block, PlacedBlock, Wrapper } from '@joinery/core'
import { CELL, isBlank, isLeaf, kindOfWrapper, ROW, sharedDepth, TABLE } from './block-kinds.ts'
import type { Edits } from './edits.ts'
import type { Line, MergedBlock } from './flat-text.ts'
import { NONE, range } from './flat-text.ts'
import type { Versions } from './versions.ts'

type Path = readonly Wrapper[]

const depthOf = (path: Path, kind: string): number => path.findIndex((wrapper) => kindOfWrapper(wrapper) === kind)
const refOf = (path: Path, kind: string): unknown => path[depthOf(path, kind)]?.ref

/** Moves any content left in deleted cells below their table. Skips tables for which `isArranged` is true. */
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

/** Returns a deleted cell's block with its table wrappers removed, or nothing if the block is empty. */
export function outOfTable(block: MergedBlock): MergedBlock[] {
  if (!isLeaf(block) && isBlank(block) && !block.runs.some(({ embed }) => embed)) return []
  return [{ ...block, inside: block.inside.slice(0, depthOf(block.inside, TABLE)), unchanged: undefined }]
}

/** Returns the cells that the request's author saw and deleted entirely. */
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
 * Returns the container for text typed concurrently into a deleted line. Such text appears at the line's former
 * position. Within a table row it joins a neighboring cell, because an extra cell would shift the other cells.
 */
function homeOf(block: Block, before: Block | undefined, after: Block | undefined): string {
  const [own, former, following] = [block.inside, before?.inside ?? [], after?.inside ?? []]
  const shared = former.slice(0, sharedDepth(former, following))
  const isOwnCell = [former, following].some((path) => refOf(path, CELL) === refOf(own, CELL))
  const beginsRow = refOf(own, ROW) !== undefined && refOf(own, ROW) === refOf(following, ROW)
  const tears = depthOf(shared, ROW) >= 0 || (depthOf(shared, TABLE) >= 0 && sharedDepth(own, shared) < shared.length)
  const paths = isOwnCell ? [] : tears ? [former, following] : beginsRow ? [following] : []
  return [...paths, own].map((path) => path.at(-1)?.ref).find((ref) => typeof ref === 'string') ?? ''
}

/** For each deleted line, chooses the container that receives text typed concurrently into that line. */
export function homesOf(lines: readonly Line<PlacedBlock>[], blocks: readonly MergedBlock[]): Map<Line, string> {
  const lastBlocks = new Map(blocks.flatMap(({ sources }, at) => sources.map((line) => [line, at] as const)))
  const homes = new Map<Line, string>()
  let at = -1
  for (const line of lines.toSorted((a, b) => a.block.from - b.block.from)) {
    at = lastBlocks.get(line) ?? at
    if (!lastBlocks.has(line)) homes.set(line, homeOf(line.block, blocks[at], blocks[at + 1]))
    while (blocks[at + 1]?.sources.length === 0) at += 1
  }
  return homes
}
