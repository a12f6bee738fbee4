/**
 * Restores content from `source`, an earlier version of the container `target`. The content is marked as restored
 * (`kernel/lists/restored.ts`, `map/restorations.ts`), so that undoing its deletion does not duplicate it.
 */

import { dotActor, dotCounter } from './causality/dot.ts'
import { copyValue, pasteValue } from './kernel/copying.ts'
import { type Content as Assigned, assignElement, COPIES_MAX } from './kernel/lists/assign.ts'
import { findElementId } from './kernel/lists/element-id.ts'
import { idRuns } from './kernel/lists/id-runs.ts'
import type { Content } from './kernel/lists/local-edits.ts'
import { announceCopy } from './kernel/lists/restored.ts'
import type { Revocable } from './kernel/lists/revocable.ts'
import type { Range } from './kernel/lists/undoable.ts'
import * as $ from './kernel/members.ts'
import { versionOf } from './map/restorations.ts'
import type { Content as Items } from './revocable/marks.ts'
import type { LwwRegister } from './types/lww-register.ts'
import type { OrMap } from './types/or-map.ts'
import type { Rga } from './types/rga.ts'
import { Text } from './types/text.ts'

/** A run of consecutive ids in the target that correspond to the source's elements, starting at `index`. */
interface StandIns {
  readonly first: number
  readonly index: number
  count: number
  /** False if the elements have already been copied `COPIES_MAX` times. */
  readonly mayBeCopied: boolean
}

function standInsOf(target: Revocable<Items>, source: Rga | Text): StandIns[] {
  const runs: StandIns[] = []
  let start = 0
  for (const [id, size] of idRuns(source)) {
    const original = findElementId(target[$.place].site, id)
    if (original !== undefined) {
      target[$.restored].trace(original, size, (first, offset, count) => {
        runs.push({
          first,
          index: start + offset,
          count,
          mayBeCopied: copiesOf(target, original + offset) < COPIES_MAX,
        })
      })
    }
    start += size
  }
  return runs
}

function copiesOf(target: Revocable<Items>, element: number): number {
  let count = 0
  for (let at = target[$.restored].get(element); at !== undefined; at = target[$.restored].get(at)) count += 1
  return count
}

/** Whether a sequence has a restored copy of the element with the given id. O(1). */
export function hasCopy(target: Revocable<Items>, id: string): boolean {
  const element = findElementId(target[$.place].site, id)
  return element !== undefined && target[$.restored].get(element) !== undefined
}

/** Returns, for each source element, the index of that element or its copy in the target. */
export function presentIndices(target: Revocable<Items>, source: Rga | Text): (number | undefined)[] {
  const indices = new Array<number | undefined>(source.length).fill(undefined)
  for (const { first, index, count } of standInsOf(target, source)) {
    for (let i = 0; i < count; i += 1) indices[index + i] = target[$.shownAt](first + i)
  }
  return indices
}

/**
 * Shows deleted elements again. Those deleted permanently are copied in place, leaving containers empty. Skips elements
 * that the target never had.
 * @returns the source indices of the copied elements.
 */
export function reinstate(
  target: Revocable<Items>,
  source: Rga | Text,
  isWanted: (index: number) => boolean,
): number[] {
  const copied: number[] = []
  for (const run of standInsOf(target, source)) {
    for (const { first, index, count } of run.mayBeCopied ? deletedIn(target, run, isWanted) : []) {
      const content = shallowContent(source, index, count)
      const range = { first, count }
      for (const purged of target[$.deletions]?.cancel(range, target[$.contentOf](content), 'all') ?? [range]) {
        insertCopy(target, purged, content.slice(purged.first - first, purged.first + purged.count - first))
      }
      for (let i = 0; i < count; i += 1) copied.push(index + i)
    }
  }
  if (copied.length > 0) target[$.copiesChanged]()
  return copied
}

function insertCopy(target: Revocable<Items>, { first, count }: Range, content: Content): void {
  const last = first + count - 1
  target[$.touch]()
  const copy = announceCopy(target[$.place].site, target[$.sequence], last, count)
  target[$.pasteContent](content, target[$.slotOf](last))
  target[$.restored].link(first, copy, count)
}

/** Shows a removed value again if the map has kept its content. */
export function reinstateKey(target: OrMap, key: string, tag: number): void {
  const slot = target.slots.get(key, tag)
  if (slot !== undefined && target[$.keepsContent](slot)) slot.child?.[$.touch]()
}

/** Copies `source` into a new list, where the original ids still resolve. Nested containers are left empty. */
export function reinstateList(target: Rga, source: Rga): void {
  const { site } = target[$.place]
  const { copies } = site
  pasteValue(target, { ...(copyValue(source) as object), content: shallowContent(source, 0, source.length) })
  site.copies = copies
}

/** Restores a removed register with its original timestamp, so that newer writes still in transit win. */
export function reinstateRegister(target: LwwRegister, source: LwwRegister): void {
  pasteValue(target, copyValue(source))
}

/** Assigns `source[index]` to `target[at]`. A container is copied without its content. */
export function reassign(target: Rga, at: number, source: Rga, index: number): void {
  assignElement(target, at, shallowContent(source, index, 1)[0] as unknown as Assigned)
}

function deletedIn(target: Revocable<Items>, run: StandIns, isWanted: (index: number) => boolean): StandIns[] {
  const parts: StandIns[] = []
  for (let i = 0; i < run.count; i += 1) {
    const [first, index] = [run.first + i, run.index + i]
    if (!isWanted(index) || !target[$.sequence].has(dotActor(first), dotCounter(first))) continue
    if (target[$.shownAt](first) !== undefined) continue
    const part = parts.at(-1)
    if (part !== undefined && part.first + part.count === first) part.count += 1
    else parts.push({ ...run, first, index, count: 1 })
  }
  return parts
}

function shallowContent(source: Rga | Text, index: number, count: number): Content {
  if (source instanceof Text) return source.slice(index, index + count)
  return Array.from({ length: count }, (_, i) => index + i).flatMap((at) => {
    const child = source[$.find](at)
    return child === undefined ? source[$.copyContent](at, 1) : [[child[$.tag], null]]
  })
}

/** Records the version that a key's container was restored from. Call after writing its content. */
export function markReinstated(target: OrMap, source: OrMap, key: string, tag: number): void {
  const removed = source.slots.get(key, tag)
  if (removed?.child === undefined) return
  const { by } = versionOf(source[$.place].site, removed.state)
  const { site } = target[$.place]
  const existence = target.slots.get(key, tag)?.state
  existence?.set(site, null, { replica: by }, 'unseen')
  // Add a second write without the version id, so that users who removed another version see the value as recreated.
  existence?.add(site, null)
}
