/** Undo for lists and texts: deletes inserted content, and brings back deleted content (see `revocable.ts`). */

import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import { usesCollections } from '../../platform/uses.ts'
import { type Container, collectionsOf, type Inverse, isOwn } from '../container.ts'
import { Copies } from '../copies.ts'
import * as $ from '../members.ts'
import { findElementId, formatElementId } from './element-id.ts'
import { type IdRun, idRuns } from './id-runs.ts'
import type { Content, Deleted } from './local-edits.ts'
import { announceCopy } from './restored.ts'
import type { Undoable } from './undoable.ts'

type List = Undoable<unknown>

/** A run of original ids, as saved by `copy`. */
type CopiedRun = [first: string, size: number, isDeleted?: true]

/** Records how to undo a deletion: by reinserting the content next to its tombstones. */
export function noteDeleted(list: List, position: number, count: number): void {
  const { site } = list[$.place]
  if (!site.inverses) return
  const runs: Deleted[] = []
  for (let at = position; at < position + count;) {
    const { actor, counter } = list[$.sequence].idAt(at)
    const slot = packDot(actor, counter)
    const element = list[$.elementOf](slot)
    const size = list[$.runSizeAt](at, position + count)
    const run = [formatElementId(site, slot), size, at, list[$.copyContent](at, size)] as const
    runs.push(element === slot ? run : [...run, formatElementId(site, element)])
    at += size
  }
  // Bypass `noteInverse`, because spreading many runs could exceed the engine's argument limit.
  site.inverses.push([list, ['insert', ...(runs as unknown as JsonValue[])]])
}

/** Undoes an insertion or a deletion. */
export function revertSequence(list: List, [does, ...needs]: Inverse): void {
  if (does === 'insert') {
    for (const run of needs as unknown as Deleted[]) insertDeleted(list, run)
    return
  }
  const [id, count] = needs as unknown as IdRun
  const first = findElementId(list[$.place].site, id)
  if (first !== undefined) deleteInserted(list, first, count)
}

/** Undoes an insertion: deletes the elements that are still visible, except those that other users have edited. */
function deleteInserted(list: List, first: number, count: number): void {
  for (let i = count - 1; i >= 0; i -= 1) {
    // Delete whole ranges, because elements that were inserted together are usually still adjacent.
    const end = ownAt(list, first + i)
    if (end === undefined) continue
    let from = end
    while (i > 0 && from > 0 && ownAt(list, first + i - 1) === from - 1) {
      i -= 1
      from -= 1
    }
    list[$.touch]()
    list[$.deleteRange](from, end - from + 1)
  }
}

function ownAt(list: List, element: number): number | undefined {
  const at = list[$.shownNow](element)
  return at === undefined || list[$.isOthersAt]?.(at, element) ? undefined : at
}

/** Returns the ids and the content, for `pasteSequence`. */
export function copySequence(list: List): JsonValue {
  const { site } = list[$.place]
  const ids: CopiedRun[] = []
  if (site.anchoring?.isAnchored(list)) {
    list[$.sequence].forEachRun((actor, counter, count, deleted) => {
      const id = formatElementId(site, packDot(actor, counter))
      ids.push(deleted ? [id, count, true] : [id, count])
    })
  } else for (const [id, count] of idRuns(list)) ids.push([id, count])
  return { ids, content: list[$.copyContent](0, list.length) } as unknown as JsonValue
}

/** Restores copied content, skipping elements that any user has already restored. */
export function pasteSequence(list: List, copied: JsonValue, onlyExpired?: boolean): void {
  const { site } = list[$.place]
  const { ids, content } = copied as unknown as { readonly ids: readonly CopiedRun[]; readonly content: Content }
  const isEmptied = site.format > 1 && (list.length === 0 || site.repairs.isRescuing)
  const paste = onlyExpired ? 'expired' : isEmptied ? 'all' : 'missing'
  let offset = 0
  let at: number | undefined
  for (const [id, size, isDeleted] of ids) {
    const first = findElementId(site, id)
    const end = isDeleted ? offset : offset + size
    const part = content.slice(offset, end)
    offset = end
    if (first !== undefined && hasAll(list, first, size)) {
      if (!isDeleted) list[$.bringBack]?.(first, size, part, paste)
    } else if (!onlyExpired) at = pasteRun(list, first, size, part, at) + size - 1
  }
  if (at !== undefined && site.anchoring?.isAnchored(list)) site.anchoring.copied(list)
}

/** Inserts copies of ids from another sequence, as tombstones if `content` is empty. Returns the first new id. */
function pasteRun(
  list: List,
  first: number | undefined,
  size: number,
  content: Content,
  behind: number | undefined,
): number {
  if (content.length > 0) {
    const copy = list[$.pasteContent](content, behind)
    list[$.isCopy](first, copy, size)
    return copy
  }
  const { site } = list[$.place]
  list[$.touch]()
  const copy = site.dots(size)
  list[$.sequence].delete(list[$.insertSlotsBehind](behind, copy, size), size, () => {})
  // Ids that were already restored keep their existing copies.
  for (const piece of first === undefined ? [] : Copies.pieces(site.copies ?? new Copies(), first, size)) {
    if (piece.copy === undefined) list[$.isCopy](piece.first, copy + piece.first - (first as number), piece.count)
  }
  return copy
}

function insertDeleted(list: List, [id, size, at, copied, moved = id]: Deleted): void {
  const element = findElementId(list[$.place].site, moved)
  const here = element === undefined ? undefined : runHere(list, element, size)
  if (here !== undefined) list[$.bringBack]?.(here, size, copied as Content)
  // A list that was copied after the deletion has different ids, so fall back to the saved index.
  else list[$.isCopy](element, list[$.pasteContent](copied, idBefore(list, Math.min(at, list.length))), size)
  if (element !== undefined && here !== element) collectionsOf(list[$.place].site)?.markOthers(list, element)
}

/** Returns the first id of a run or its copy in this sequence, or undefined if the run is missing or split. */
function runHere(list: List, first: number, size: number): number | undefined {
  const [from, to] = [first, first + size - 1].map((element) => {
    let at: number | undefined = element
    while (at !== undefined && !hasAll(list, at, 1)) at = list[$.place].site.copies?.get(at)
    return at
  })
  return from !== undefined && to === from + size - 1 ? from : undefined
}

function hasAll(list: List, first: number, size: number): boolean {
  const actor = dotActor(first)
  return list[$.sequence].has(actor, dotCounter(first)) && list[$.sequence].has(actor, dotCounter(first) + size - 1)
}

/** Inserts copies of deleted elements at their old positions, skipping those that were already restored. */
export function insertCopies(list: List, first: number, size: number, content: Content): void {
  const missing: (readonly [element: number, offset: number, count: number])[] = []
  list[$.restored].trace(first, size, (at, offset, count) => {
    // Skip elements that another user has restored: their copy is either visible or was deleted again later.
    if (at !== first + offset && !isOwn(list, at)) return
    forEachHidden(list, at, count, (element, hidden) => missing.push([element, offset + element - at, hidden]))
  })
  for (const [element, offset, count] of missing) {
    list[$.touch]()
    const last = element + count - 1
    const copy = announceCopy(list[$.place].site, list[$.sequence], last, count)
    list[$.pasteContent](list[$.latest](element, content.slice(offset, offset + count)), list[$.slotOf](last))
    list[$.restored].link(element, copy, count)
    list[$.isCopy](first + offset, copy, count)
  }
  if (missing.length === 0) return
  collectionsOf(list[$.place].site)?.markOthers(list, first)
  list[$.copiesChanged]()
}

/** Visits the ranges of elements that are not visible. */
function forEachHidden(list: List, first: number, size: number, visit: (element: number, count: number) => void): void {
  const actor = dotActor(first)
  const counter = dotCounter(first)
  list[$.sequence].forEachRunOf(actor, counter, counter + size - 1, (_, from, count, deleted) => {
    if (!deleted) return
    const element = packDot(actor, from)
    if (!(usesCollections && list[$.hasMoves])) visit(element, count)
    else for (let i = 0; i < count; i += 1) if (list[$.shownAt](element + i) === undefined) visit(element + i, 1)
  })
}

function idBefore(list: List, position: number): number | undefined {
  if (position === 0) return undefined
  const { actor, counter } = list[$.sequence].idAt(position - 1)
  return packDot(actor, counter)
}

/** Applies an inverse to a container of any type. */
export function revertIn(container: Container, inverse: Inverse): void {
  if (container[$.revert]) container[$.revert]?.(inverse)
  else if ($.sequence in container) revertSequence(container as Container as List, inverse)
}
