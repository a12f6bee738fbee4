/** What undo must know of lists beyond what they share with texts: which elements others have edited. */
import type { JsonValue } from '../codec/json.ts'
import { type Inverse, isOwn } from './container.ts'
import { findElementId, formatElementId, lookUpElementId } from './element-id.ts'
import type { ListContent } from './list-content.ts'
import type { Content, Deleted } from './local-edits.ts'
import * as $ from './members.ts'
import { isKeptByUndo, isShared, persistOthersEdit } from './shared-edit-marks.ts'

type List = ListContent<unknown, JsonValue>

/**
 * Whether undo must keep the element at a position because others have edited it.
 * @param inserted the element that this user inserted, of which the one at the position may be a copy.
 */
export function isOthersAt(list: List, position: number, inserted?: number): boolean {
  const { joint } = list[$.place].site
  const isRedoing = joint?.isRedoing === true
  // A copy by another user may be a value that they have assigned.
  if (!isRedoing && inserted !== undefined && isReplacedByOthers(list, inserted)) return true
  const child = list[$.find](position)
  if (child === undefined) return false
  // Redo deletes what undo restored, even where the copy of another user replaces one's own.
  if (isRedoing && !isOwn(list, child[$.place].step as number)) return false
  return isShared(child) || isKeptByUndo(child)
}

/** Whether another user has made one of the copies that lead from an element to its stand-in. */
function isReplacedByOthers(list: List, element: number): boolean {
  const { copies } = list[$.place].site
  const copyOf = (dot: number): number | undefined => list[$.restored].get(dot) ?? copies?.get(dot)
  for (let at = copyOf(element); at !== undefined; at = copyOf(at)) if (!isOwn(list, at)) return true
  return false
}

/** The elements that an inverse would delete from a list of containers, with their present indices. */
function insertedBy(list: List, [does, id, count]: Inverse): (readonly [element: number, index: number])[] {
  if ((does !== 'delete' && does !== 'assign') || !list[$.holdsContainers]) return []
  const first = findElementId(list[$.place].site, id as string)
  if (first === undefined) return []
  return Array.from({ length: does === 'assign' ? 1 : (count as number) }, (_, i) => first + i).flatMap((element) => {
    const index = list[$.shownNow](element)
    return index === undefined ? [] : [[element, index] as const]
  })
}

/** The ids of the elements that an inverse would delete, but keeps. */
export function sparedElements(list: List, inverse: Inverse): string[] {
  return insertedBy(list, inverse)
    .filter(([element, index]) => isOthersAt(list, index, element))
    .map(([element]) => formatElementId(list[$.place].site, element))
}

/** The same inverse, with what others have written since in the elements that it restores. */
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

/** The element that an assignment has replaced, with what others have written in it since. */
export function latestReplaced(list: List, [, , , former = null, , replaced]: Inverse): JsonValue {
  const element = lookUpElementId(list[$.place].site, replaced as string)
  return element === undefined ? former : (list[$.latest](element, [former]) as [JsonValue])[0]
}
