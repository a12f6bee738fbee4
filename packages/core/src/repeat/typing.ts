/** Reapplies typing in time that depends on the edited range, where comparing whole texts takes linear time. */

import { dotActor, dotCounter } from '../causality/dot.ts'
import type { SchemaDoc } from '../document/doc.ts'
import { findElementId } from '../kernel/lists/element-id.ts'
import * as $ from '../kernel/members.ts'
import type { Patch } from '../kernel/patch.ts'
import { type EditedRange, type IdMap, isSame, type Target, type Typing } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import type { Struct } from '../types/struct.ts'
import type { Text } from '../types/text.ts'
import { pairRestored } from './restored-text.ts'

/**
 * Returns undefined if the patches remove keys or shift list indices, since their paths are then ambiguous.
 * @param isOnePlace whether the edit has an `editedPlace`.
 */
export function typingIn(
  after: Pick<SchemaDoc, 'find'>,
  patches: readonly Patch[],
  isOnePlace: boolean,
): Typing | undefined {
  const ranges = new Map<unknown, EditedRange>()
  for (const patch of patches) {
    if (patch.type === 'unset') return undefined
    if (patch.type !== 'insert' && patch.type !== 'delete') continue
    const text = after.find(patch.path)
    if (text?.[$.tag] !== tags.text) return undefined
    const [added, removed] = patch.type === 'insert' ? [`${patch.value}`.length, 0] : [0, patch.count]
    const { from, end, growth } = ranges.get(text) ?? { from: patch.index, end: patch.index, growth: 0 }
    ranges.set(text, {
      from: Math.min(from, patch.index),
      end: Math.max(end, patch.index + removed) + added - removed,
      growth: growth + added - removed,
    })
  }
  return {
    fieldsOf: isOnePlace && ranges.size === 1 ? fieldsOf : undefined,
    rangeOf: (is) => ranges.get(is),
    repeat: (was, is, to, ids) => repeatText(was, is, to, ranges.get(is), ids),
  }
}

/** Returns the fields of a struct without its maps, such as the formats of a rich text. */
function fieldsOf(...versions: Target[]): string[] {
  const fields = (versions as unknown as Struct[]).flatMap((struct) => struct[$.parts]())
  return [...new Set(fields.filter(({ tag }) => tag !== tags.ormap).map(({ name }) => name))]
}

/** A text that undo has copied has other ids in the target. Only the full comparison pairs them. */
function isCopy(was: Target, to: Target, ids: IdMap): boolean {
  return was.length > 0 && was.length === to.length && ids.indexIn(to, was.idAt(0)) === undefined && isSame(was, to)
}

function repeatText(was: Target, is: Target, to: Target, range: EditedRange | undefined, ids: IdMap): boolean {
  if (range === undefined) return was.toJSON() === is.toJSON()
  pairRestored(was, to, ids)
  if (isCopy(was, to, ids) || was.length + range.growth !== is.length) return false
  repeatRange(was, is, to, range, ids)
  return true
}

function repeatRange(was: Target, is: Target, to: Target, { from, end, growth }: EditedRange, ids: IdMap) {
  const [before, now] = [idsOf(was, from, end - growth), idsOf(is, from, end)]
  const [known, kept] = [new Set(before), new Set(now)]
  const deleted = before.flatMap((id) => (kept.has(id) ? [] : (indexInText(to, id, ids) ?? [])))
  ids.delete(
    was,
    to,
    deleted.map((index) => to.idAt(index)),
  )
  // From format 2 on, undo shows an id again whose copy may have been deleted.
  const isPresent = (id: string): boolean =>
    is[$.place].site.format > 1 ? indexInText(to, id, ids) !== undefined : ids.isWritten(id)
  const isMissing = (id: string): boolean => !known.has(id) && !isPresent(id)
  for (let at = 0; at < now.length; at += 1) {
    const first = at
    while (at < now.length && isMissing(now[at] as string)) at += 1
    if (at === first) continue
    const last = predecessor(is, to, from + first, ids)
    const range = [from + first, from + at] as const
    ids.pair(now.slice(first, at), to[$.copyWord]?.(last, is, ...range) ?? to.insertAfter(last, is.slice(...range)))
  }
}

export function idsOf(text: Target, from: number, end: number): string[] {
  if (end - from === text.length) return text.ids()
  return Array.from({ length: end - from }, (_, i) => text.idAt(from + i))
}

/** Like `ids.indexIn`, which catches an error for each unknown id and so is too slow for a long lost text. */
function indexInText(to: Target, id: string, ids: IdMap): number | undefined {
  const unit = findElementId(to[$.place].site, id)
  const isKnown = unit !== undefined && (to as unknown as Text).units.sequence.has(dotActor(unit), dotCounter(unit))
  return isKnown || ids.isWritten(id) ? ids.indexIn(to, id) : undefined
}

/** Returns the id in `to` of the nearest character before `position` that both texts show. */
function predecessor(is: Target, to: Target, position: number, ids: IdMap): string | undefined {
  for (let at = position - 1; at >= 0; at -= 1) {
    const index = indexInText(to, is.idAt(at), ids)
    if (index !== undefined) return to.idAt(index)
  }
  return undefined
}
