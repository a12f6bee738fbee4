/** Splits an edit that touches several places into pieces, so that the text between them is not rewritten. */
import { difference, textDifference } from '../../codec/difference.ts'
import type { PlacedBlock } from '../blocks.ts'
import { type Block, MARKER, sliceRuns, unitsOf } from '../blocks.ts'
import { STRUCK } from '../names.ts'
import { RichIndex } from '../rich-index.ts'
import type { RichText } from '../rich-text.ts'
import { suggestedRanges, without } from '../suggested.ts'
import { outlineOf } from '../tables/edit.ts'
import { isTable } from '../tables/grid.ts'
import { nameContainers } from './containers.ts'
import type { Writers } from './follow-up.ts'
import { cut } from './ranges.ts'
import { suggestBlocks } from './replace.ts'
import type { Cut, Place, Replaced, ReplaceOptions } from './types.ts'

type Side = keyof Cut
type Piece = readonly [from: Cut, to: Cut]
type Blocks = Readonly<Record<Side, readonly Block[]>>

const startOf = (block: number): Place => ({ block, offset: 0 })
const endOf = ({ block, offset }: Place): number => (offset > 0 ? block + 1 : block)
const byPlace = (a: Place, b: Place): number => a.block - b.block || a.offset - b.offset

/** Calls `suggestBlocks` for each piece of an edit. If one piece is refused, those already written remain. */
export function suggestPieces(
  writers: Writers,
  [first, end]: readonly [number, number],
  wanted: readonly Block[],
  options: ReplaceOptions,
): Replaced {
  const { text } = writers
  const blocks = { present: text.slice(first, end), wanted }
  const pieces = piecesOf(blocks, options.cuts ?? [])
  const asAccepted = accepting(text, blocks.present)
  if (pieces.filter((piece) => changesText(blocks, piece)).length < 2)
    return suggestBlocks(writers, [first, end], asAccepted(blocks.present, wanted), options)
  const named = { ...blocks, wanted: withNewIds(text, wanted) }
  const { caretAfter = startOf(-1) } = options
  let cursor = cursorOutside(text, [first, end], wanted.length, caretAfter)
  for (const piece of pieces.toReversed()) {
    const [from, to] = piece
    const span = [first + from.present.block, first + endOf(to.present)] as const
    const present = text.slice(...span)
    const [old, next] = [unitsIn(blocks, piece, 'present'), unitsIn(blocks, piece, 'wanted')]
    const at = present[0] && present[0].from + from.present.offset + textDifference(old, next).start
    const behind = text.cursorAt(positionOf(text, first, to.present))
    const shall = asAccepted(present, completed(blocksIn(named, piece, 'wanted'), piece, present))
    const done = suggestBlocks(writers, span, shall, { ...options, at, caret: undefined })
    if (done.refused !== undefined) return done
    if (cursor !== undefined || byPlace(caretAfter, from.wanted) < 0) continue
    const rest = unitsIn(blocks, [{ ...from, wanted: caretAfter }, to], 'wanted')
    cursor = text.cursorAt(Math.max(0, text.resolveCursor(behind) - rest.length))
  }
  return { caret: cursor === undefined ? undefined : text.resolveCursor(cursor), isDivided: true }
}

/** Assigns ids to new containers up front, so that two pieces of an edit cannot claim the same container. */
function withNewIds(text: RichText, blocks: readonly Block[]): Block[] {
  const surrounded = blocks.map(({ inside }) => ({ present: undefined, wanted: inside }))
  const paths = nameContainers(surrounded, text.parts.newId)
  return blocks.map((block, i) => ({ ...block, inside: paths[i] as Block['inside'] }))
}

function piecesOf(blocks: Blocks, cuts: readonly Cut[]): Piece[] {
  const keepsCells = cuts.length === 0 || outlineOf(blocks.present) === outlineOf(blocks.wanted)
  const [start, end] = [0, 1].map((times) => ({
    present: startOf(times * blocks.present.length),
    wanted: startOf(times * blocks.wanted.length),
  })) as [Cut, Cut]
  const inner = cuts
    .filter((each) => canCut(blocks, each, keepsCells) && isBefore(each, end))
    .sort((a, b) => byPlace(a.present, b.present) || byPlace(a.wanted, b.wanted))
  const pieces: Piece[] = []
  for (const to of [...inner, end]) {
    const from = pieces.at(-1)?.[1] ?? start
    if (isBefore(from, to)) pieces.push([from, to])
  }
  return pieces
}

function isBefore(a: Cut, b: Cut): boolean {
  const order = [byPlace(a.present, b.present), byPlace(a.wanted, b.wanted)]
  return order.every((each) => each <= 0) && order.some((each) => each < 0)
}

/** Whether the edit can be split here. A new container or a restructured table must stay in a single suggestion. */
function canCut(blocks: Blocks, { present, wanted }: Cut, keepsCells: boolean): boolean {
  if (present.offset > 0 !== wanted.offset > 0) return false
  // Do not split before the first block: an insertion there would take over that block's start and suggestions.
  if (endOf(present) === 0) return false
  const around = (side: Side, place: Place): Block['inside'] => {
    const [before, behind] = [blocks[side][endOf(place) - 1], blocks[side][place.block]]
    return before?.inside.filter(({ ref }, depth) => ref === behind?.inside[depth]?.ref) ?? []
  }
  const shared = [...around('present', present), ...around('wanted', wanted)]
  return shared.every((wrapper) => typeof wrapper.ref === 'string' && (keepsCells || !isTable(wrapper)))
}

function blocksIn(blocks: Blocks, [from, to]: Piece, side: Side): Block[] {
  const [start, end] = [from[side], to[side]]
  return blocks[side].slice(start.block, endOf(end)).map((block, i) => ({
    ...block,
    runs: sliceRuns(block.runs, i === 0 ? start.offset : 0, start.block + i === end.block ? end.offset : undefined),
  }))
}

const unitsIn = (blocks: Blocks, piece: Piece, side: Side): string =>
  blocksIn(blocks, piece, side).map(unitsOf).join(MARKER)

const countIn = ([from, to]: Piece, side: Side): number => endOf(to[side]) - from[side].block

const changesText = (blocks: Blocks, piece: Piece): boolean =>
  countIn(piece, 'present') !== countIn(piece, 'wanted') ||
  unitsIn(blocks, piece, 'present') !== unitsIn(blocks, piece, 'wanted')

/** Extends one piece of an edit to whole blocks by adding the current text before and after it. */
function completed(wanted: Block[], [{ present: from }, { present: to }]: Piece, present: readonly Block[]): Block[] {
  const [first, last] = [present[0] as Block, present.at(-1) as Block]
  return wanted.map((block, i) => {
    const [hasStart, hasEnd] = [i > 0 || from.offset === 0, i < wanted.length - 1 || to.offset === 0]
    const [before, behind] = [
      hasStart ? [] : sliceRuns(first.runs, 0, from.offset),
      hasEnd ? [] : sliceRuns(last.runs, to.offset),
    ]
    return { ...(hasStart ? block : first), runs: [...before, ...block.runs, ...behind] }
  })
}

/** Returns the text position at which one piece of an edit ends. */
function positionOf(text: RichText, first: number, place: Place): number {
  const end = first + endOf(place)
  const [last] = text.slice(Math.max(0, end - 1), end)
  return last === undefined ? 0 : place.offset > 0 ? last.from + place.offset : last.to
}

/** Returns a cursor for a caret outside the edited blocks. @param count the number of wanted blocks. */
function cursorOutside(
  text: RichText,
  [first, end]: readonly [number, number],
  count: number,
  { block, offset }: Place,
): string | undefined {
  if (block >= 0 && block < count) return undefined
  const at = block < 0 ? first + block : end + block - count
  const [found] = text.slice(Math.max(0, at), at + 1)
  return found && text.cursorAt(Math.min(found.from + offset, found.to))
}

/**
 * Returns a function that prepares the block copies inserted by a suggested move. It strips text that is suggested for
 * deletion, which would otherwise survive in the copy after all suggestions are accepted.
 */
function accepting(text: RichText, originals: readonly PlacedBlock[]) {
  const struck = originals.length < 2 ? [] : suggestedRanges(RichIndex.of(text.parts).suggested, STRUCK)
  const marked = originals.filter(({ from, to }) => cut(struck, { start: from, end: to }).length > 0)
  const byUnits = new Map(marked.map((block) => [unitsOf(block), block]))
  return (present: readonly Block[], wanted: readonly Block[]): readonly Block[] => {
    if (byUnits.size === 0) return wanted
    const { start, end } = difference(present.map(unitsOf), wanted.map(unitsOf), Object.is)
    return wanted.map((block, i) => {
      const original = i >= start && i < wanted.length - end && byUnits.get(unitsOf(block))
      if (!original) return block
      const { from, to } = original
      const kept = without({ start: from, end: to }, struck)
      return { ...block, runs: kept.flatMap((range) => sliceRuns(block.runs, range.start - from, range.end - from)) }
    })
  }
}
