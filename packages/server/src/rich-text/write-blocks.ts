/**
 * Writes merged blocks using their known source lines. Letting `RichText.replace` diff the texts again would confuse
 * identical and empty blocks.
 */
import type { Block, PlacedBlock, RichText } from '@joinery/core'
import { type BlockGap, type PlannedWrite, unitsOf, unmoved } from '@joinery/core/internal'
import { homeOf, leavesCell } from './deleted-cells.ts'
import type { Line, MergedBlock } from './flat-text.ts'

type Lines = readonly Line<PlacedBlock>[]

/** The maximum number of lines moved per write. Each move is stored as a formatting entry and slows later moves. */
const MOVES_MAX = 1_000
const PASSES_MAX = 8
const ATTEMPTS_MAX = 3

/** Returns the blocks' source lines in block order, and the subset that does not need to move. */
function sourcesOf(blocks: readonly MergedBlock[]): { readonly all: Line[]; readonly staying: Set<Line | undefined> } {
  const all = [...new Set(blocks.flatMap(({ sources }) => sources))]
  return { all, staying: new Set(unmoved(all.map(({ index }) => ({ from: index }))).map((at) => all[at])) }
}

/** Returns `blocks`, adjusted so that lines are deleted and rewritten if more than `MOVES_MAX` would move. */
export function withFewMoves(blocks: readonly MergedBlock[]): readonly MergedBlock[] {
  const { all, staying } = sourcesOf(blocks)
  if (all.length - staying.size <= MOVES_MAX) return blocks
  return blocks.map((block) => ({ ...block, sources: block.sources.filter((line) => staying.has(line)) }))
}

/**
 * Edits `target` so that its content equals `blocks`.
 * @param type applies the edits within lines, after the lines have been reordered.
 */
export function rewrite(
  target: RichText,
  lines: Lines,
  blocks: readonly MergedBlock[],
  type?: (order: Lines) => void,
): void {
  if (blocks.length === lines.length && blocks.every(({ unchanged }, i) => unchanged === lines[i])) return
  const order = moveLines(target, lines, blocks)
  type?.(order)
  // Fall back to `replace` if the text is empty or lost a line. A deleted block's line vanishes once it has no text.
  if (target.length > 0 && target.versions.length === lines.length) writeBlocks(target, order, blocks)
  else target.replace(0, target.versions.length, blocks)
  settle(target, blocks)
}

/**
 * Verifies the result and retries the write, because `replace` can misplace a block next to a moved first block. Throws
 * if the result still differs, rather than storing a text that nobody sent.
 */
function settle(target: RichText, blocks: readonly Block[]): void {
  const wanted = outlineOf(blocks)
  for (let attempt = 0; blocks.length > 0 && outlineOf(target.blocks()) !== wanted; attempt += 1) {
    if (attempt === ATTEMPTS_MAX) throw new Error('the resulting rich text does not match the written blocks')
    target.replace(0, target.versions.length, blocks)
  }
}

/** Serializes the type, text and newly opened wrappers of each block, for comparison. */
function outlineOf(blocks: readonly Block[]): string {
  const outline = blocks.map(({ type, inside, runs }, i) => [
    type,
    inside.map((wrapper, depth) => wrapper.ref === blocks[i - 1]?.inside[depth]?.ref || wrapper.type),
    runs.reduce((all, { text }) => all + text.replaceAll('\u2028', '\n'), ''),
  ])
  return JSON.stringify(outline)
}

/** Reorders the surviving lines to match the blocks. Returns all lines in their new order. */
function moveLines(target: RichText, lines: Lines, blocks: readonly MergedBlock[]): Lines {
  const { all, staying } = sourcesOf(blocks)
  let [order, placed] = [lines, staying]
  // Text typed in a deleted block becomes a block of its own on the next write, which can reorder lines. Trigger that
  // first with an empty move.
  if (lines.some(({ block }, i) => block.from === lines[i - 1]?.block.to)) {
    order = move(target, order, [], placed)
    if (order.some((line, i) => line !== lines[i])) placed = inPlace(order, all)
  }
  // Repeat, because lines added after a moved line share its position until they are moved themselves.
  for (let attempt = 0; placed.size < all.length && attempt < PASSES_MAX; attempt += 1) {
    order = move(target, order, all, placed)
    placed = inPlace(order, all)
  }
  return order
}

/** Returns the lines that are already positioned after every line that precedes them in `wanted`. */
function inPlace(lines: Lines, wanted: readonly Line[]): Set<Line | undefined> {
  const places = new Map<Line, number>(lines.map((line, place) => [line, place]))
  let last = -1
  return new Set(
    wanted.filter((line) => {
      last = Math.max(last, places.get(line) as number)
      return last === places.get(line)
    }),
  )
}

/** Reorders the lines to match `wanted`, without moving those in `staying`. Returns the resulting order. */
function move(target: RichText, lines: Lines, wanted: readonly Line[], staying: ReadonlySet<Line | undefined>): Lines {
  const places = new Map<Line, number>(lines.map((line, place) => [line, place]))
  const behind = new Map<number, number[]>()
  let first = 0
  for (const line of wanted) {
    const place = places.get(line) as number
    if (staying.has(line)) first = place + 1
    else if (!behind.get(first)?.push(place)) behind.set(first, [place])
  }
  write(target, [], { gaps: [], moves: Array.from(behind, ([first, blocks]) => ({ first, blocks })) })
  // Identify the lines by their order in the stored text, which moves do not change.
  const stored = lines.toSorted((a, b) => a.block.from - b.block.from || a.index - b.index)
  const starts = target.blocks().map(({ from }) => from)
  const byStart = new Map(starts.toSorted((a, b) => a - b).map((from, rank) => [from, stored[rank]]))
  return starts.map((from) => byStart.get(from) as Line<PlacedBlock>)
}

/**
 * Inserts, deletes, splits, joins and formats blocks. Text typed concurrently at the end of a cell can end up after
 * blocks inserted there. To keep it out of the last inserted cell, an extra line is appended and then deleted.
 * @param lines the target's lines, in their current order.
 */
function writeBlocks(target: RichText, lines: Lines, blocks: readonly MergedBlock[]): void {
  const padded: MergedBlock[] = []
  const gaps: BlockGap[] = []
  let kept: MergedBlock | undefined
  for (const [at, block] of blocks.entries()) {
    padded.push(block)
    if (block.sources.length > 0) kept = block
    else if (kept !== undefined && blocks[at + 1]?.sources.length !== 0 && leavesCell(kept, block)) {
      gaps.push({ first: padded.length, end: padded.length + 1, wanted: [], home: homeOf(kept, block, blocks[at + 1]) })
      padded.push({ ...block, runs: [] })
    }
  }
  write(target, padded, { gaps: gapsOf(target, lines, padded), moves: [] })
  if (gaps.length === 0) return
  const added = new Set(gaps.map(({ first }) => first))
  const wanted = target.blocks().filter((_, at) => !added.has(at))
  write(target, wanted, { gaps, moves: [] })
}

function write(target: RichText, blocks: readonly Block[], plan: Required<PlannedWrite>['plan']): void {
  const options: PlannedWrite = { plan }
  target.replace(0, target.versions.length, blocks, options)
}

function gapsOf(target: RichText, lines: Lines, blocks: readonly MergedBlock[]): BlockGap[] {
  const present = target.blocks().map(unitsOf)
  const wanted = blocks.map(unitsOf)
  const stretches = stretchesOf(lines, blocks)
  const homes = homesOf(lines, blocks)
  const gaps: BlockGap[] = []
  let [line, block] = [0, 0]
  for (const stretch of [
    ...stretches,
    { first: lines.length, end: lines.length, from: blocks.length, to: blocks.length },
  ]) {
    // Blocks cannot be inserted before the first line, because it has no marker.
    const at = line === 0 && stretch.first > 0 ? 1 : line
    if (block < stretch.from) gaps.push({ first: at, end: at, wanted: wanted.slice(block, stretch.from) })
    for (; line < stretch.first; line += 1) {
      gaps.push({ first: line, end: line + 1, wanted: [], home: homes.get(lines[line] as Line) })
    }
    const texts = wanted.slice(stretch.from, stretch.to)
    if (texts.join('\n') !== present.slice(stretch.first, stretch.end).join('\n')) {
      gaps.push({ first: stretch.first, end: stretch.end, wanted: texts })
    }
    ;[line, block] = [stretch.end, stretch.to]
  }
  return gaps
}

/** The lines in `[first, end)` become the blocks in `[from, to)`. */
interface Stretch {
  readonly first: number
  readonly end: number
  readonly from: number
  readonly to: number
}

/** Maps ranges of lines to ranges of blocks. The mapping is one-to-one except for splits and joins. */
function stretchesOf(lines: Lines, blocks: readonly MergedBlock[]): Stretch[] {
  const places = new Map<Line, number>(lines.map((line, place) => [line, place]))
  const stretches: Stretch[] = []
  for (const [at, { sources }] of blocks.entries()) {
    if (sources.length === 0) continue
    const own = sources.map((line) => places.get(line) as number).sort((a, b) => a - b)
    let stretch: Stretch = { first: own[0] as number, end: (own.at(-1) as number) + 1, from: at, to: at + 1 }
    while ((stretches.at(-1)?.end ?? 0) > stretch.first) {
      const { first, end, from } = stretches.pop() as Stretch
      stretch = { first: Math.min(first, stretch.first), end: Math.max(end, stretch.end), from, to: at + 1 }
    }
    stretches.push(stretch)
  }
  return stretches
}

/** For each deleted line, chooses the container that receives text typed concurrently into that line. */
function homesOf(lines: Lines, blocks: readonly MergedBlock[]): Map<Line, string> {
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
