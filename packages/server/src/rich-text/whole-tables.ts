/** Puts each block into its row and column in tables where others have added, deleted or moved cells. */
import type { Wrapper } from '@joinery/core'
import { outOfTable } from './deleted-cells.ts'
import { gridsOf, isSameGrid, type Layout, layoutOf, type Place, placeOf } from './grids.ts'
import type { MergedBlock } from './merged-blocks.ts'
import type { Versions } from './versions.ts'
import type { Wrappers } from './wrappers.ts'

interface Member extends Place {
  readonly block: MergedBlock
}

export function withWholeTables(blocks: readonly MergedBlock[], versions: Versions, wrappers: Wrappers): MergedBlock[] {
  const bases = gridsOf(versions.base.lines.map(({ block }) => block.inside))
  const sents = gridsOf(versions.sent.lines.map(({ block }) => wrappers.stored(block.inside)))
  const currents = gridsOf(versions.current.lines.map(({ block }) => block.inside))
  const members = blocks.flatMap((block) => {
    const place = placeOf(block.inside)
    return place ? [{ ...place, block }] : []
  })
  const replaced = new Map<MergedBlock, MergedBlock[]>()
  for (const [table, own] of groupBy(members, (member) => member.table)) {
    const [base, sent, current] = [bases.get(table), sents.get(table), currents.get(table)]
    if (!base || !sent || !current || isSameGrid(base, current)) continue
    // The table stands where the author has put it.
    const first = own.find(({ row, cell }) => sent.get(row)?.has(cell.ref)) ?? (own[0] as Member)
    for (const { block } of own) replaced.set(block, [])
    const moved = own.map((member) => inTableOf(first, member))
    replaced.set(first.block, arrange(moved, layoutOf([base, sent, current])))
  }
  return blocks.flatMap((block) => replaced.get(block) ?? block)
}

/** Gives a member the wrappers that another has around the table. */
function inTableOf({ block: { inside: path }, depth }: Member, member: Member): Member {
  const { block } = member
  if (depth === member.depth && path.slice(0, depth).every(({ ref }, i) => ref === block.inside[i]?.ref)) return member
  const inside = [...path.slice(0, depth), ...block.inside.slice(member.depth)]
  return { ...member, depth, block: { ...block, inside, unchanged: undefined } }
}

/** Where a new row meets a new column, there is an empty cell. What is left of deleted ones follows the table. */
function arrange(members: readonly Member[], layout: Layout): MergedBlock[] {
  const rows = groupBy(members, ({ row }) => row)
  const blocks = layout.rows.flatMap((row) => {
    const own = rows.get(row) ?? []
    const last = own.at(-1)
    if (last === undefined) return []
    const cells = groupBy(own, ({ cell }) => layout.columnOf(cell.ref))
    return layout.columnsIn(row).flatMap((column) => cells.get(column)?.map(({ block }) => block) ?? emptyCell(last))
  })
  const placed = new Set(blocks)
  return [...blocks, ...members.flatMap(({ block }) => (placed.has(block) ? [] : outOfTable(block)))]
}

function emptyCell({ block, depth, cell }: Member): MergedBlock {
  const inside: Wrapper[] = [...block.inside.slice(0, depth + 2), { type: cell.type, attrs: {}, ref: {} }]
  return { type: 'paragraph', attrs: {}, inside, runs: [], sources: [], unchanged: undefined }
}

function groupBy(members: readonly Member[], keyOf: (member: Member) => unknown): Map<unknown, Member[]> {
  const groups = new Map<unknown, Member[]>()
  for (const member of members) if (!groups.get(keyOf(member))?.push(member)) groups.set(keyOf(member), [member])
  return groups
}
