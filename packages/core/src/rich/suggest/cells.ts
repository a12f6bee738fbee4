/** Suggestions for table rows and columns. Their cells may not be adjacent in the text, so each gets its own range. */
import type { MatchedWrite } from '../block-writer.ts'
import type { Block, PlacedBlock } from '../blocks.ts'
import { INSERTED, STRUCK } from '../names.ts'
import type { RichText } from '../rich-text.ts'
import type { Range } from '../runs.ts'
import { covers, joinRanges, suggestedRanges } from '../suggested.ts'
import { outlineOf } from '../tables/edit.ts'
import { type Cell, gridsIn, isTable } from '../tables/grid.ts'
import { type CellEdit, cellEdit } from './cell-edit.ts'
import { TO_BE_SETTLED } from './follow-up-paths.ts'
import { isMove, OwnFormatting } from './own-formatting.ts'
import { StoredSuggestions, type SuggestionValue } from './stored.ts'
import type { Replaced } from './types.ts'

const rangeOf = ({ from, to }: PlacedBlock): Range => ({ start: Math.max(0, from - 1), end: to })

/**
 * Whether the new cells lie between the halves of a suggested block split. Rejecting must rejoin the halves, which
 * requires a text suggestion instead of a cell suggestion.
 */
function precedesSplitText(
  stored: StoredSuggestions,
  [first]: readonly [number, number],
  wanted: readonly Block[],
  { blocks }: CellEdit,
): boolean {
  const behind = first + wanted.findLastIndex((_, i) => blocks.has(first + i)) + 1 - blocks.size
  const [following] = stored.text.slice(behind, behind + 1)
  const inserted = suggestedRanges(stored.index.suggested, INSERTED)
  const split = following && inserted.find(({ start, end }) => start < following.from && end >= following.from)
  const last = split && stored.text.blockAt(split.end)
  return last !== undefined && stored.text.slice(last, last + 1)[0]?.to !== split?.end
}

/** Whether a new table follows a block with a suggested move, in which case the table must move too. */
function followsMovedBlock(
  text: RichText,
  own: OwnFormatting,
  [first]: readonly [number, number],
  wanted: readonly Block[],
  { blocks }: CellEdit,
): boolean {
  const at = wanted.findIndex((_, i) => blocks.has(first + i))
  const table = wanted[at]?.inside.findLast(isTable)
  const [previous] = text.slice(Math.max(0, first + at - 1), first + at)
  return typeof table?.ref !== 'string' && previous !== undefined && own.at(previous, isMove) !== undefined
}

/** Whether this user has suggested moving blocks into or out of the table. The move would miss the `added` cells. */
function isTableReplaced(own: OwnFormatting, added: readonly Block[]): boolean {
  const containers = new Set(added.flatMap(({ inside }) => inside.filter(isTable).map(({ ref }) => ref)))
  return own.blocksToMove().some(({ block, inside }) => {
    const [from, to] = [block.inside, inside].map((path) => path.some(({ ref }) => containers.has(ref)))
    return from !== to
  })
}

/** Counts the blocks inside a container, at any depth. */
const countIn = (blocks: readonly Block[], id: string): number =>
  blocks.filter(({ inside }) => inside.some(({ ref }) => ref === id)).length

/** Whether an edit might affect the wrong cells, because a pending suggestion has shifted cells in its table. */
function changesShiftedTable(stored: StoredSuggestions, present: readonly Block[], wanted: readonly Block[]): boolean {
  if (outlineOf(present) === outlineOf(wanted)) return false
  const tables = new Set([...present, ...wanted].flatMap(({ inside }) => inside.filter(isTable).map(({ ref }) => ref)))
  const moved = stored.parts().flatMap(({ value, ranges }) => (isMove(value) ? ranges : []))
  if (moved.length === 0) return false
  const isMoved = ({ blocks }: Cell): boolean => covers(moved, (blocks[0] as PlacedBlock).from - 1)
  const all = stored.text.blocks()
  const isDeleted = (id: string): boolean => countIn(wanted, id) === 0 && countIn(present, id) === countIn(all, id)
  return gridsIn(all).some(
    ({ id, isWhole, cells }) => tables.has(id) && !isWhole && cells.some(isMoved) && !isDeleted(id),
  )
}

/** Suggests adding or deleting whole cells. For any other edit, writes nothing and returns undefined. */
export function suggestCells(
  text: RichText,
  author: SuggestionValue,
  span: readonly [number, number],
  wanted: readonly Block[],
  options: MatchedWrite,
): Replaced | undefined {
  if (!options.match) return undefined
  const stored = new StoredSuggestions(text)
  if (changesShiftedTable(stored, text.slice(...span), wanted)) return { caret: undefined, refused: TO_BE_SETTLED }
  const edit = cellEdit(text, span, wanted)
  if (!edit) return undefined
  const formatting = new OwnFormatting(stored, author)
  const needsRange = (): boolean =>
    precedesSplitText(stored, span, wanted, edit) || followsMovedBlock(text, formatting, span, wanted, edit)
  if (edit.isInsertion && needsRange()) return undefined
  const added = edit.isInsertion ? wanted.filter((_, i) => edit.blocks.has(span[0] + i)) : []
  if (isTableReplaced(formatting, added)) return { caret: undefined, refused: TO_BE_SETTLED }
  if (edit.isInsertion) text.replace(...span, wanted, options)
  const blocks = text.blocks().filter((_, i) => edit.blocks.has(i))
  const ranges = joinRanges(blocks.map(rangeOf))
  if (!edit.isInsertion && ranges.every(({ end }) => end === 0)) return undefined
  const own = joinRanges(
    stored.parts().flatMap((part) => (part.name[0] === INSERTED && part.value.by === author.by ? part.ranges : [])),
  )
  const isOwn = (range: Range): boolean => own.some(({ start, end }) => start <= range.start && end >= range.end)
  if (!edit.isInsertion && ranges.every(isOwn)) {
    text.replace(...span, wanted, options)
    return { caret: undefined }
  }
  const name = (edit.isInsertion ? INSERTED : STRUCK) + text.parts.newId()
  const hasFirst = blocks.some(({ from }) => from === 0)
  const value = { ...author, cells: { hasFirst, ...(edit.axis !== undefined && { axis: edit.axis }) } }
  for (const { start, end } of ranges) if (start < end) stored.write(name, value, start, end)
  return { caret: undefined, hiddenBlocks: edit.isInsertion ? [] : [...edit.blocks] }
}
