/** Writes the difference between a stored shape and an edited version of it. */
import { isSameJson } from '../../../codec/difference.ts'
import type { JsonValue } from '../../../codec/json.ts'
import { pushTo } from '../../../lists.ts'
import { digestOf, type Entries, nameFor } from '../../../revocable/features/entries.ts'
import type { Position } from '../types.ts'
import { type Alignment, alignParts, alignVertices, DRAG_TOLERANCE, dragBetween, isShifted } from './align.ts'
import { offsetIn, type StoredShape } from './read.ts'
import { itemId } from './runs.ts'
import {
  isSamePosition,
  minus,
  NO_OFFSET,
  plus,
  type Shape,
  shifted,
  squaredDistance,
  toValue,
  VERTICES_MIN,
  verticesOf,
} from './shape.ts'

/** The length of the ids of runs and drawings, which need to be unique only within their shape or feature. */
export const ID_LENGTH = 7

/** The shape that gets a run. */
type Owner = Pick<StoredShape, 'path' | 'offset'>

/** Requires `isEditOf(stored, wanted)`. */
export function writeShape(entries: Entries, stored: StoredShape, wanted: Shape): void {
  if (isShifted(stored, wanted, NO_OFFSET, toleranceOf(stored))) return
  const { path, members, kind } = stored
  // A part that has survived its deletion must not vanish if this edit happens to restore the deleted content.
  entries.removeTombstones(path)
  const drag = dragBetween(stored, wanted)
  if (drag?.some((degrees) => Math.abs(degrees) > DRAG_TOLERANCE) && verticesOf(stored).length > 1) {
    entries.edit(`${path}>`, shifted([0, 0], plus(offsetIn(entries.get(`${path}>`)), drag)))
    return
  }
  if (wanted.members && !isSameJson(members, wanted.members)) entries.edit(`${path}:`, wanted.members)
  if (kind in VERTICES_MIN) writeVertices(entries, stored, alignVertices(stored, wanted))
  else writeParts(entries, stored, alignParts(stored.parts, wanted.parts))
}

const toleranceOf = ({ offset }: StoredShape): number => (offset.some(Boolean) ? DRAG_TOLERANCE : 0)

export function writeVertices(entries: Entries, stored: StoredShape, alignment: Alignment<Position>): void {
  const { path, positions, indices, revived, runs } = stored
  const write = (from: number, position: Position, deletion: number): void => {
    const undragged = shifted(position, minus(NO_OFFSET, stored.offset))
    entries.edit(`${path}/${runs.slots[indices[from] as number]?.id}`, deletion ? [undragged, deletion] : undragged)
  }
  const inserted = insertionsOf(alignment)
  for (const [position, from] of alignment.items) {
    if (from === undefined) continue
    // A revived vertex would disappear again as soon as the shape has enough others.
    const mustStay = inserted.size > 0 && revived.includes(indices[from] as number)
    if (mustStay || !isSamePosition(positions[from] as Position, position, toleranceOf(stored)))
      write(from, position, 0)
  }
  const deletion = 2 + runs.slots.length - positions.length
  for (const from of alignment.removed) write(from, positions[from] as Position, deletion)
  for (const [after, run] of inserted)
    writeVertexRun(entries, stored, anchorsAfter(stored, after), run, positions[after])
}

/** @param previous the vertex that the run follows. */
export function writeVertexRun(
  entries: Entries,
  shape: Owner,
  anchors: readonly string[],
  run: readonly Position[],
  previous: Position | undefined,
): void {
  const id = insertRun(entries, shape, anchors, run, previous ? squaredDistance(previous, run[0] as Position) : 0)
  entries.withdrawOnUndo(`${shape.path}+${id}`)
}

function writeParts(entries: Entries, stored: StoredShape, alignment: Alignment<Shape>): void {
  for (const [part, from] of alignment.items) {
    if (from !== undefined) writeShape(entries, stored.parts[from] as StoredShape, part)
  }
  for (const from of alignment.removed) {
    const { path, digest } = stored.parts[from] as StoredShape
    entries.edit(`${path}-`, digest())
  }
  for (const [after, parts] of insertionsOf(alignment)) {
    const values = parts.map(toValue)
    const id = insertRun(entries, stored, anchorsAfter(stored, after), values, 0)
    for (const [i, value] of values.entries())
      entries.withdrawOnUndo(`${stored.path}/${itemId(id, i)}`, () => digestOf(value))
  }
}

/** Groups the inserted items by the old index of the item that they follow, or -1. */
function insertionsOf<T>({ items }: Alignment<T>): Map<number, T[]> {
  const runs = new Map<number, T[]>()
  let after = -1
  for (const [item, from] of items) {
    if (from === undefined) pushTo(runs, after, item)
    else after = from
  }
  return runs
}

const anchorsAfter = ({ runs, indices }: StoredShape, item: number): string[] => runs.anchorsAfter(indices[item] ?? -1)

function insertRun(
  entries: Entries,
  { path, offset }: Owner,
  anchors: readonly string[],
  items: JsonValue,
  distance: number,
): string {
  const [header, text] = [anchors.join(' '), JSON.stringify(items)]
  const id = nameFor(header + text, (name) => !entries.has(`${path}+${name}`), ID_LENGTH)
  entries.addContent(`${path}+${id}`, text, header, distance, offset)
  entries.markEdited()
  return id
}
