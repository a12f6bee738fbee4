/** Suggests rows and columns. Their cells need not be neighbours in the text, so each has a range of its own. */
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import type { PlannedWrite } from '../block-writer.ts'
import { type Block, headOf } from '../blocks.ts'
import { INSERTED, STRUCK } from '../names.ts'
import type { PlacedBlock, RichText } from '../rich-text.ts'
import type { Range } from '../runs.ts'
import { joinRanges } from '../suggested.ts'
import { cellsAround } from '../tables/grid.ts'
import { StoredSuggestions, type SuggestionValue } from './stored.ts'

interface CellEdit {
  readonly isInsertion: boolean
  /** The numbers of the added blocks after the edit, or of the deleted ones before it. */
  readonly blocks: ReadonlySet<number>
}

const cellOf = (block: Block | undefined): unknown => block && cellsAround(block).at(-1)?.ref

const jsonOf = (blocks: readonly Block[]): JsonValue =>
  blocks.map((block) => [[block, ...block.inside].map(headOf), cellOf(block), block.runs]) as JsonValue

/** Undefined unless the edit only adds, or only deletes, whole cells. */
function cellEdit(
  text: RichText,
  [first, end]: readonly [number, number],
  wanted: readonly Block[],
): CellEdit | undefined {
  const present = text.slice(first, end)
  const isInsertion = wanted.length > present.length
  const [more, fewer] = isInsertion ? [wanted, present] : [present, wanted]
  const neighbours = [...text.slice(Math.max(0, first - 1), first), ...text.slice(end, end + 1)]
  const staying = new Set([undefined, ...fewer, ...neighbours].map(cellOf))
  const blocks = new Set(more.flatMap((block, i) => (staying.has(cellOf(block)) ? [] : first + i)))
  const others = more.filter((_, i) => !blocks.has(first + i))
  return blocks.size > 0 && isSameJson(jsonOf(others), jsonOf(fewer)) ? { isInsertion, blocks } : undefined
}

const rangeOf = ({ from, to }: PlacedBlock): Range => ({ start: Math.max(0, from - 1), end: to })

/** Returns false, and writes nothing, for any other edit. */
export function suggestCells(
  text: RichText,
  author: SuggestionValue,
  span: readonly [number, number],
  wanted: readonly Block[],
  options: PlannedWrite,
): boolean {
  const edit = options.plan && cellEdit(text, span, wanted)
  if (!edit) return false
  if (edit.isInsertion) text.replace(...span, wanted, options)
  const stored = new StoredSuggestions(text)
  const blocks = text.blocks().filter((_, i) => edit.blocks.has(i))
  const ranges = joinRanges(blocks.map(rangeOf))
  if (!edit.isInsertion && ranges.every(({ end }) => end === 0)) return false
  const own = joinRanges(
    stored.parts().flatMap((part) => (part.name[0] === INSERTED && part.value.by === author.by ? part.ranges : [])),
  )
  const isOwn = (range: Range): boolean => own.some(({ start, end }) => start <= range.start && end >= range.end)
  if (!edit.isInsertion && ranges.every(isOwn)) text.replace(...span, wanted, options)
  else {
    const name = (edit.isInsertion ? INSERTED : STRUCK) + text.parts.newId()
    const value = { ...author, cells: { hasFirst: blocks.some(({ from }) => from === 0) } }
    for (const { start, end } of ranges) if (start < end) stored.write(name, value, start, end)
  }
  return true
}
