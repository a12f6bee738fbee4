/** Puts each block into the right row and column after table cells were concurrently added, deleted or moved. */
import type { Wrapper } from '@joinery/core'
import { outOfTable } from './deleted-cells.ts'
import type { MergedBlock } from './flat-text.ts'
import {
  type Grid,
  gridsIn,
  gridsOf,
  isSameGrid,
  type Layout,
  layoutOf,
  type Place,
  placeOf,
  type Sides,
} from './grids.ts'
import type { Versions } from './versions.ts'
import type { Wrappers } from './wrappers.ts'

interface Member extends Place {
  readonly block: MergedBlock
}

/** The grids to merge, by table. Other tables stay as they are. */
export type TableGrids = ReadonlyMap<unknown, Sides<Grid>>

/** Returns the grids of the tables that the request keeps and whose structure was changed concurrently. */
export function changedGrids(versions: Versions, wrappers: Wrappers): TableGrids {
  const sents = gridsOf(versions.sent.lines.map(({ block }) => wrappers.stored(block.inside)))
  const currents = gridsIn(versions.current)
  const changed = new Map<unknown, Sides<Grid>>()
  for (const [table, base] of gridsIn(versions.base)) {
    const [sent, current] = [sents.get(table), currents.get(table)]
    if (sent && current && !isSameGrid(base, current)) changed.set(table, [base, sent, current])
  }
  return changed
}

export function withWholeTables(blocks: readonly MergedBlock[], tables: TableGrids): MergedBlock[] {
  const members = blocks.flatMap((block) => {
    const place = placeOf(block.inside)
    return place ? [{ ...place, block }] : []
  })
  const replaced = new Map<MergedBlock, MergedBlock[]>()
  for (const [table, own] of Map.groupBy(members, (member) => member.table)) {
    const grids = tables.get(table)
    if (grids === undefined) continue
    const [, sent] = grids
    // Position the table at its first cell that also appears in the request.
    const first = own.find(({ row, cell }) => sent.get(row)?.has(cell.ref)) ?? (own[0] as Member)
    for (const { block } of own) replaced.set(block, [])
    const moved = own.map((member) => inTableOf(first, member))
    replaced.set(first.block, arrange(moved, layoutOf(grids)))
  }
  return blocks.flatMap((block) => replaced.get(block) ?? block)
}

/** Returns `member` with the containers around its table replaced by those of the first argument. */
function inTableOf({ block: { inside: path }, depth }: Member, member: Member): Member {
  const { block } = member
  if (depth === member.depth && path.slice(0, depth).every(({ ref }, i) => ref === block.inside[i]?.ref)) return member
  const inside = [...path.slice(0, depth), ...block.inside.slice(member.depth)]
  return { ...member, depth, block: { ...block, inside, unchanged: undefined } }
}

/** Orders blocks by row and column, filling gaps with empty cells. Text of deleted cells goes after the table. */
function arrange(members: readonly Member[], layout: Layout): MergedBlock[] {
  const rows = Map.groupBy(members, ({ row }) => row)
  const placed = new Set<MergedBlock>()
  const blocks = layout.rows.flatMap((row) => {
    const own = rows.get(row) ?? []
    const last = own.at(-1)
    if (last === undefined) return []
    const cells = Map.groupBy(own, ({ cell, block }) => layout.columnOf(cell.ref, block.sources.length === 0))
    return layout.columnsIn(row).flatMap((column) => {
      const cell = cells.get(column)
      for (const { block } of cell ?? []) placed.add(block)
      return cell ? asOneCell(cell) : emptyCell(last)
    })
  })
  return [...blocks, ...members.flatMap(({ block }) => (placed.has(block) ? [] : outOfTable(block)))]
}

/** Combines blocks into one cell, because the sent and current tables may have different cells at the same position. */
function asOneCell(members: readonly Member[]): MergedBlock[] {
  const { cell } = members[0] as Member
  return members.map(({ block, depth, cell: own }) =>
    own.ref === cell.ref ? block : { ...block, inside: block.inside.with(depth + 2, cell), unchanged: undefined },
  )
}

function emptyCell({ block, depth, cell }: Member): MergedBlock {
  const inside: Wrapper[] = [...block.inside.slice(0, depth + 2), { type: cell.type, attrs: {}, ref: {} }]
  return { type: 'paragraph', attrs: {}, inside, runs: [], sources: [], unchanged: undefined }
}
