/** Stores the row and column ids (the label) of each cell of a rectangular table. Existing ids are kept. */

import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { ascending } from '../../diff/order.ts'
import { unrecorded } from '../../kernel/container.ts'
import type { OrMap } from '../../types/or-map.ts'
import type { Wrapper } from '../blocks.ts'
import { type Axis, byAxis, COLUMNS, type Grid, ROWS } from './grid.ts'
import {
  chosenKey,
  columnsKey,
  deletedKey,
  fingerprint,
  LABELLED,
  type Label,
  labelKey,
  linesOf,
  type Names,
  rankKey,
  rankOf,
  readLabel,
} from './labels.ts'
import { labelIn } from './lines.ts'

/** Returns the ids of all rows and columns. @param former their ids before the edit being recorded. */
export function writeLabels(map: OrMap, grid: Grid, former?: Label): Label {
  const lines = byAxis((axis) => nameLines(map, grid, axis, former?.[axis]))
  const moved = byAxis((axis) => writeRanks(map, grid, lines[axis]))
  const known = new Set((former ?? lines).flat())
  for (const line of lines.flat()) {
    const key = deletedKey(grid, line)
    // Set and then clear the deleted flag of a new row or column, so that undo sets it again. Undo then also hides any
    // empty cells that other users have added.
    if (!known.has(line)) update(map, key, true)
    if (map.getLww(key)) map.setLww(key, false)
  }
  const keepsLines = isSameJson(former, lines)
  for (const cell of grid.cells) {
    const { wrapper } = cell
    const label = labelIn(lines, cell)
    if (keepsLines) chooseLabel(map, wrapper, label)
    const chosen = map.getLww(chosenKey(wrapper)) ?? label
    update(map, labelKey(wrapper), isSameJson(chosen, label) ? label : [...label, chosen])
  }
  const columns = fingerprint(lines[COLUMNS])
  for (const row of grid.rows) {
    // Always rewrite a moved row's column fingerprint: the move can override a concurrent column move in that row.
    if (former && row.cells.some(({ start }) => moved[ROWS].has(start[ROWS]))) map.setLww(columnsKey(row), columns)
    else update(map, columnsKey(row), columns)
  }
  update(map, LABELLED, true)
  return lines
}

/** Records a cell merge or split, if `label` lists different rows or columns than the cell now occupies. */
export function chooseLabel(map: OrMap, cell: Wrapper, label: Label): void {
  const former = readLabel(map.getLww(labelKey(cell)))
  if (!former || isSameJson(former, label)) return
  if (!map.has(chosenKey(cell))) update(map, chosenKey(cell), former)
  update(map, chosenKey(cell), label)
}

/** Sets a key, unless all its writes already equal `value`. Undo never removes the key: others may rely on it. */
function update(map: OrMap, key: string, value: JsonValue): void {
  const writes = map.writes(key)
  if (writes.length === 0) unrecorded(map, () => map.setLww(key, value))
  else if (writes.some((write) => !isSameJson(write.value, value))) map.setLww(key, value)
}

/** Assigns ids to rows or columns. New ids are deterministic, so replicas that assign them concurrently agree. */
function nameLines(map: OrMap, { cells, size }: Grid, axis: Axis, former: Names = []): Names {
  const names = new Array<string | undefined>(size[axis]).fill(undefined)
  const used = new Set<string>()
  const offer = (offered: Names, start: number): void => {
    for (const [i, name] of offered.entries()) {
      if (names[start + i] !== undefined || used.has(name)) continue
      names[start + i] = name
      used.add(name)
    }
  }
  const narrowFirst = cells.toSorted((a, b) => a.span[axis] - b.span[axis])
  for (const cell of narrowFirst) offer(linesOf(map, cell, axis) ?? [], cell.start[axis])
  if (former.length === names.length) offer(former, 0)
  const prefix = axis === ROWS ? 'r' : 'c'
  if (used.size === 0) return names.map((_, line) => prefix + line)
  for (const { wrapper, start, span } of narrowFirst) {
    for (let line = start[axis]; line < start[axis] + span[axis]; line += 1)
      for (let n = 0; names[line] === undefined; n += 1) offer([`${prefix}${n}:${wrapper.ref}`], line)
  }
  return names as Names
}

/** Stores the order of rows or columns by changing as few sort ranks as possible. Returns the changed indices. */
function writeRanks(map: OrMap, grid: Grid, lines: Names): Set<number> {
  const isNew = (line: string): boolean => line.includes(':') && !map.has(rankKey(grid, line))
  const present = lines.map((line) => (isNew(line) ? undefined : rankOf(map, grid, line)))
  const staying = ascending([...new Set(present)].filter((rank) => rank !== undefined))
  const ranks = interpolated(present.map((rank) => (rank !== undefined && staying.delete(rank) ? rank : undefined)))
  const changed = new Set([...lines.keys()].filter((i) => ranks[i] !== present[i]))
  for (const i of changed) {
    const key = rankKey(grid, lines[i] as string)
    const rank = ranks[i] as number
    if (present[i] === undefined) update(map, key, rank)
    else map.setLww(key, rank)
  }
  return changed
}

/** Interpolates the missing values of an ascending sequence. Renumbers everything if precision runs out. */
function interpolated(known: readonly (number | undefined)[]): number[] {
  const ranks: number[] = []
  for (let i = 0, next = 0; i < known.length; i += 1) {
    while (next < known.length && (next < i || known[next] === undefined)) next += 1
    const steps = next - i + 1
    const low = ranks.at(-1) ?? (known[next] ?? 0) - steps
    const rank = known[i] ?? low + ((known[next] ?? low + steps) - low) / steps
    if (rank <= low || !Number.isFinite(rank)) return [...known.keys()]
    ranks.push(rank)
  }
  return ranks
}
