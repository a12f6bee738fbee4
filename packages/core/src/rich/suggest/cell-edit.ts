/** Recognizes edits that only add, or only delete, whole cells. */
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { type Block, headOf, type Wrapper } from '../blocks.ts'
import type { RichText } from '../rich-text.ts'
import { type Axis, COLUMNS, cellsAround, gridsIn, isCoveredRow, ROWS } from '../tables/grid.ts'

export interface CellEdit {
  readonly isInsertion: boolean
  /** The indices of the added blocks after the edit, or of the deleted blocks before it. */
  readonly blocks: ReadonlySet<number>
  /** Set if the cells form whole rows or columns of a table that exists before and after the edit. */
  readonly axis: Axis | undefined
}

const cellOf = (block: Block | undefined): unknown => block && cellsAround(block).at(-1)?.ref

const withoutCoveredRows = (blocks: readonly Block[]): Block[] => blocks.filter((block) => !isCoveredRow(block))

const jsonOf = (blocks: readonly Block[]): JsonValue =>
  blocks.map((block) => [[block, ...block.inside].map(headOf), cellOf(block), block.runs]) as JsonValue

/** Describes an edit that only adds or only deletes cells. Returns undefined for any other edit. */
export function cellEdit(
  text: RichText,
  [first, end]: readonly [number, number],
  wanted: readonly Block[],
): CellEdit | undefined {
  const present = text.slice(first, end)
  const isInsertion = withoutCoveredRows(wanted).length > withoutCoveredRows(present).length
  const [more, fewer] = isInsertion ? [wanted, present] : [present, wanted]
  const neighbours = [...text.slice(Math.max(0, first - 1), first), ...text.slice(end, end + 1)]
  const staying = new Set([undefined, ...fewer, ...neighbours].map(cellOf))
  const blocks = new Set(more.flatMap((block, i) => (staying.has(cellOf(block)) ? [] : first + i)))
  if (blocks.size === 0) return undefined
  const all: readonly Block[] = text.blocks()
  const axis = resizedAxis(all, all.slice(0, first).concat(wanted, all.slice(end)))
  const others = more.filter((_, i) => !blocks.has(first + i))
  const comparable = (each: readonly Block[]): JsonValue => jsonOf(axis === undefined ? each : withoutPlaces(each))
  return isSameJson(comparable(others), comparable(fewer)) ? { isInsertion, blocks, axis } : undefined
}

/** Returns the axis along which a table grew or shrank. Merging or splitting cells changes neither axis. */
function resizedAxis(before: readonly Block[], after: readonly Block[]): Axis | undefined {
  const grids = new Map(gridsIn(before).map((grid) => [grid.id, grid]))
  const [axis, another] = gridsIn(after).flatMap(({ id, size, isWhole }) => {
    const former = grids.get(id)
    if (!former || !isWhole) return []
    // Ignore growth if merged cells cover a whole row, because rejecting the suggestion would also drop that row.
    const mayGrow = former.rows.length === former.size[ROWS]
    return ([ROWS, COLUMNS] as const).filter((i) => size[i] < former.size[i] || (mayGrow && size[i] > former.size[i]))
  })
  return another === undefined ? axis : undefined
}

/** Strips cell spans and order, which change when a row or column through a merged cell is added or deleted. */
function withoutPlaces(blocks: readonly Block[]): Block[] {
  return withoutCoveredRows(blocks)
    .map((block) => ({ ...block, inside: block.inside.map(withoutSpan), cell: `${cellOf(block)}` }))
    .sort((a, b) => Number(a.cell > b.cell) - Number(a.cell < b.cell))
}

function withoutSpan(wrapper: Wrapper): Wrapper {
  const { rowspan: _height, colspan: _width, colwidth: _widths, ...attrs } = wrapper.attrs ?? {}
  return { ...wrapper, attrs }
}
