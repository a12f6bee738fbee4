/** Undo support for lists: detects the elements that other users have edited. */
import type { JsonValue } from '../../codec/json.ts'
import { type Inverse, isOwn } from '../container.ts'
import * as $ from '../members.ts'
import { isKeptByUndo, isShared, persistOthersEdit } from '../shared-edit-marks.ts'
import { findElementId, formatElementId, lookUpElementId } from './element-id.ts'
import type { ListContent } from './list-content.ts'
import type { Content, Deleted } from './local-edits.ts'

type List = ListContent<unknown, JsonValue>

/**
 * Whether undo must keep the element at a position because other users have edited it.
 * @param inserted the element that the local user inserted. The element at `position` may be a copy of it.
 */
export function isOthersAt(list: List, position: number, inserted?: number): boolean {
  // Redo hides exactly what undo has shown. Edits by others stay in the hidden record.
  if (list[$.place].site.joint?.isRedoing) return false
  // Keep an element that another user has copied. Assignments are stored as copies, so the copy may hold a new value.
  if (inserted !== undefined && isReplacedByOthers(list, inserted)) return true
  const child = list[$.find](position)
  return child !== undefined && (isShared(child) || isKeptByUndo(child))
}

/** Whether another user created any copy in the chain from an element to its current replacement. */
function isReplacedByOthers(list: List, element: number): boolean {
  const { copies } = list[$.place].site
  const copyOf = (dot: number): number | undefined => list[$.restored].get(dot) ?? copies?.get(dot)
  for (let at = copyOf(element); at !== undefined; at = copyOf(at)) if (!isOwn(list, at)) return true
  return false
}

/** The elements that an inverse would delete from a list of containers, with their current indices. */
function insertedBy(list: List, [does, id, count]: Inverse): (readonly [element: number, index: number])[] {
  if ((does !== 'delete' && does !== 'assign') || !list[$.holdsContainers]) return []
  const first = findElementId(list[$.place].site, id as string)
  if (first === undefined) return []
  return Array.from({ length: does === 'assign' ? 1 : (count as number) }, (_, i) => first + i).flatMap((element) => {
    const index = list[$.shownNow](element)
    return index === undefined ? [] : [[element, index] as const]
  })
}

/** Returns the ids of the elements that undo will keep instead of deleting, because other users edited them. */
export function sparedElements(list: List, inverse: Inverse): string[] {
  return insertedBy(list, inverse)
    .filter(([element, index]) => isOthersAt(list, index, element))
    .map(([element]) => formatElementId(list[$.place].site, element))
}

/** Returns an undo record whose saved elements are updated with later edits by other users. */
export function renewElements(list: List, inverse: Inverse): Inverse {
  for (const [, index] of insertedBy(list, inverse)) persistOthersEdit(list[$.find](index))
  const [does, ...needs] = inverse
  if (does === 'assign') return [does, ...needs.with(2, latestReplaced(list, inverse))]
  if (does !== 'insert') return inverse
  const runs = (needs as unknown as Deleted[]).map(([id, size, at, copied, moved = id]): JsonValue => {
    const element = findElementId(list[$.place].site, moved)
    return [id, size, at, element === undefined ? copied : list[$.latest](element, copied as Content), moved]
  })
  return [does, ...runs]
}

/** Returns the content of the element that an assignment replaced, including later edits by other users. */
export function latestReplaced(list: List, [, , , former = null, , replaced]: Inverse): JsonValue {
  const element = lookUpElementId(list[$.place].site, replaced as string)
  return element === undefined ? former : (list[$.latest](element, [former]) as [JsonValue])[0]
}
