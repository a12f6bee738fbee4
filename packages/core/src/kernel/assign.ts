/**
 * Assignment to an element of a list. It deletes the element and inserts the new value as a copy of it, as undo does
 * (see `restored.ts`). Of concurrent copies one remains, so concurrent assignments do not lengthen the list, and
 * versions that have no assignment merge it in the same way.
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { valueKey } from '../codec/value-key.ts'
import { assignments } from './assign-undo.ts'
import { type Inverse, noteInverse } from './container.ts'
import { formatElementId, lookUpElementId } from './element-id.ts'
import type { ListContent } from './list-content.ts'
import { isOthersAt, latestReplaced } from './list-undo.ts'
import * as $ from './members.ts'
import { announceCopy, isMark } from './restored.ts'

type List = ListContent<unknown, JsonValue>

/** A value, or the type of a container with its copied content and whether others had edited that. */
export type Content = readonly [value: JsonValue] | readonly [tag: number, copied: JsonValue, shared: boolean]

/** The count is 0, so that a version without assignments, which takes this for an insertion, deletes nothing. */
type Undoing = readonly [does: 'assign', element: string, count: 0, former: Content, written: Content, replaced: string]

/** Replicas follow copies of copies by recursion, so an assignment begins a new row after this many. */
export const COPIES_MAX = 1000

/** For the elements that were assigned last in a list, how many copies lead to them. */
const depths = new WeakMap<List, Map<number, number>>()

/** Replaces the element at an index. O(log n). */
export function assignElement(list: List, index: number, content: Content): void {
  enableAssignments()
  const { site } = list[$.place]
  const { inverses } = site
  const element = list[$.dotAt](index)
  const known = depths.get(list) ?? new Map<number, number>()
  const depth = known.get(element) ?? originalsOf(list, element).length
  const restored = list[$.restored]
  const former = inverses && (list[$.copyContent](index, 1) as Content[])[0]
  list[$.touch]()
  site.inverses = undefined
  list[$.deleteRange](index, 1)
  const isLinked = depth < COPIES_MAX
  if (isLinked) announceCopy(site, list[$.sequence], element, 1)
  const copy = list[$.pasteContent]([content], list[$.slotOf](element))
  site.inverses = inverses
  if (isLinked) restored.link(element, copy, 1)
  else if (inverses !== undefined) list[$.isCopy](element, copy, 1)
  known.delete(element)
  depths.set(list, known.set(copy, isLinked ? depth + 1 : 0))
  if (former === undefined) return
  noteInverse(list, 'assign', formatElementId(site, copy), 0, former, content, formatElementId(site, element))
}

/** Lets lists undo assignments, also those in steps that an earlier session has stored. */
export function enableAssignments(): void {
  assignments.revert = revertAssignment
}

/** Undoes an assignment, unless the element was deleted, assigned again or edited by others. */
function revertAssignment(list: List, inverse: Inverse): void {
  const [, id, , , written, replaced] = inverse as unknown as Undoing
  const index = list[$.namedAt](id)
  if (index === undefined || isOthersAt(list, index)) return
  const [shown] = list[$.copyContent](index, 1) as [Content]
  // Of a container only the type is compared: the edits in it were undone before.
  if ((shown.length === 1) !== (written.length === 1) || valueKey(shown[0]) !== valueKey(written[0])) return
  assignElement(list, index, latestReplaced(list, inverse) as Content)
  // So that older steps find the element in a copy of the whole list, too.
  list[$.isCopy](lookUpElementId(list[$.place].site, replaced), list[$.dotAt](index), 1)
}

/** The element of which one is a copy, the one of which that is a copy, and so on. */
export function originalsOf(list: List, element: number): number[] {
  const sequence = list[$.sequence]
  const originals: number[] = []
  for (let at = element; originals.length < COPIES_MAX; ) {
    const [actor, counter] = [dotActor(at), dotCounter(at) - 1]
    if (counter === 0 || !isMark(sequence, { actor, counter, count: 1 })) break
    const { parentActor, parentCounter } = sequence.placementOf(actor, counter)
    at = packDot(parentActor, parentCounter)
    originals.push(at)
  }
  return originals
}
