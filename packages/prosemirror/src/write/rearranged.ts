/** Matches table cells by content, because commands that move a row or column replace the whole table. */
import { pushTo } from '@joinery/core/internal'
import type { Leaf } from '../layout/leaves.ts'
import { isTable } from '../render/tables.ts'

type Cell = readonly Leaf[]
type Line = readonly Cell[]

/** Pairs each new leaf with its old one, if the edit only reordered the rows or columns of one table. */
export function rearrangedCells(old: readonly Leaf[], next: readonly Leaf[]): (readonly [Leaf, Leaf])[] {
  const depth =
    old[0]?.parents.findLastIndex((parent, at) => isTable(parent.node.type) && old.at(-1)?.parents[at] === parent) ?? -1
  if (depth < 0 || old.length !== next.length) return []
  const [before = [], after = []] = [old, next].map((leaves) =>
    groups(leaves, depth + 1).map((row) => groups(row, depth + 2)),
  )
  const rows = matched(before, after, keyOf) ?? matchedColumns(before, after)
  const former = rows.flat(2)
  return former.length === next.length ? next.map((leaf, i) => [leaf, former[i] as Leaf]) : []
}

function groups(leaves: readonly Leaf[], depth: number): Leaf[][] {
  const found = new Map<unknown, Leaf[]>()
  for (const leaf of leaves) pushTo(found, leaf.parents[depth], leaf)
  return [...found.values()]
}

const keyOf = (line: Line): string => JSON.stringify(line.map((cell) => cell.map(({ node }) => node)))

/** Reorders `old` to match `next` by key. Returns undefined if an item has no match. */
function matched<T>(old: readonly T[], next: readonly T[], key: (item: T) => string): T[] | undefined {
  const free = new Map<string, T[]>()
  for (const item of old.toReversed()) pushTo(free, key(item), item)
  const found = next.map((item) => free.get(key(item))?.pop())
  return found.includes(undefined) ? undefined : (found as T[])
}

const transposed = (lines: readonly Line[]): Line[] => lines[0]?.map((_, i) => lines.map((line) => line[i] ?? [])) ?? []

/** Matches whole columns, which disambiguates equal cells. With merged cells, matches each row separately. */
function matchedColumns(old: readonly Line[], next: readonly Line[]): Line[] {
  const isEven = old.every(({ length }) => length === old[0]?.length)
  const columns = isEven && matched(transposed(old), transposed(next), keyOf)
  return columns ? transposed(columns) : next.map((row, i) => matched(old[i] ?? [], row, (cell) => keyOf([cell])) ?? [])
}
