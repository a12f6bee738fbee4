/**
 * Assignment to a list element deletes the element and inserts the new value as a copy of it, as undo does (see
 * `restored.ts`). Only one of several concurrent copies survives, so concurrent assignments do not lengthen the list.
 * Library versions without assignment support merge the change in the same way.
 */
import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import { valueKey } from '../../codec/value-key.ts'
import { type Inverse, noteInverse } from '../container.ts'
import * as $ from '../members.ts'
import { assignments } from './assign-undo.ts'
import { formatElementId, lookUpElementId } from './element-id.ts'
import type { ListContent } from './list-content.ts'
import { isOthersAt, latestReplaced } from './list-undo.ts'
import { announceCopy, isMark } from './restored.ts'

type List = ListContent<unknown, JsonValue>

/** A plain value, or a container's type tag, its copied content, and whether other users had edited it. */
export type Content = readonly [value: JsonValue] | readonly [tag: number, copied: JsonValue, shared: boolean]

/** An assignment's undo record. Older releases read it as an insertion, so `count` is 0 to make them delete nothing. */
type Undoing = readonly [does: 'assign', element: string, count: 0, former: Content, written: Content, replaced: string]

/** Maximum length of a chain of copies, which replicas follow recursively. The next assignment starts a new chain. */
export const COPIES_MAX = 1000

/** Caches, per list, the length of the chain of copies that ends at each assigned element. */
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
  list[$.purge](element)
  const isLinked = depth < COPIES_MAX
  if (isLinked) announceCopy(site, list[$.sequence], element, 1)
  const copy = list[$.pasteContent]([content], list[$.slotOf](element))
  site.inverses = inverses
  if (isLinked) restored.link(element, copy, 1)
  else if (inverses) list[$.isCopy](element, copy, 1)
  known.delete(element)
  depths.set(list, known.set(copy, isLinked ? depth + 1 : 0))
  if (!former) return
  noteInverse(list, 'assign', formatElementId(site, copy), 0, former, content, formatElementId(site, element))
}

/** Enables undo of list assignments, including those in undo steps stored by an earlier session. */
export function enableAssignments(): void {
  assignments.revert = revertAssignment
}

/** Undoes an assignment, unless the element was deleted, assigned again or edited by others. */
function revertAssignment(list: List, inverse: Inverse): void {
  const [, id, , , written, replaced] = inverse as unknown as Undoing
  const index = list[$.namedAt](id)
  if (index === undefined || isOthersAt(list, index)) return
  const [shown] = list[$.copyContent](index, 1) as [Content]
  // For a container, compare only the type: edits inside it have already been undone.
  if ((shown.length === 1) !== (written.length === 1) || valueKey(shown[0]) !== valueKey(written[0])) return
  assignElement(list, index, latestReplaced(list, inverse) as Content)
  // Link the replaced id to the new element, so that older undo steps find it even if the whole list was copied.
  list[$.isCopy](lookUpElementId(list[$.place].site, replaced), list[$.dotAt](index), 1)
}

/** Returns the chain of elements that `element` was copied from, nearest first. */
export function originalsOf(list: List, element: number): number[] {
  const sequence = list[$.sequence]
  const originals: number[] = []
  for (let at = element; originals.length < COPIES_MAX;) {
    const actor = dotActor(at)
    const counter = dotCounter(at) - 1
    if (counter === 0 || !isMark(sequence, { actor, counter, count: 1 })) break
    const { parentActor, parentCounter } = sequence.placementOf(actor, counter)
    at = packDot(parentActor, parentCounter)
    originals.push(at)
  }
  return originals
}
