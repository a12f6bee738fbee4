/**
 * Some deleted ids are markers, which decide what else is shown. A stand-in must not have that effect:
 *
 * - An assignment to a list element inserts a copy of it, and only one copy stays (`kernel/lists/restored.ts`). If a
 *   placeholder were marked as a copy, it could win against later assignments to the element, which has returned.
 * - In a text, markers pin or remove a separator, and pin or dismiss a replacement (`revocable/separators.ts`).
 */
import { packDot } from '../causality/dot.ts'
import type { Container } from '../kernel/container.ts'
import { hasSameParentAsFormer } from '../kernel/lists/restored.ts'
import type { Run } from '../kernel/lists/runs.ts'
import * as $ from '../kernel/members.ts'
import type { Site } from '../kernel/site.ts'
import { kindOf } from '../revocable/separators.ts'
import type { Sequence } from '../sequence/sequence.ts'
import { LEFT, RIGHT } from '../sequence/spans.ts'
import type { Rga } from '../types/rga.ts'
import * as tags from '../types/tag-numbers.ts'
import { containerAt, type Outline } from './outline.ts'

/**
 * Takes the markers out of the lists and texts of an outline.
 * @param container the same container in the document that still has the lost changes.
 * @param site that of the outline.
 */
export function dropMarkers(container: Container, outline: Outline, site: Site): void {
  for (const child of outline.children.values()) {
    const inner = containerAt(container, child, site)
    if (inner) dropMarkers(inner, child, site)
  }
  if (outline.tag !== tags.rga && outline.tag !== tags.text) return
  const { actors } = container[$.place].site
  const sequence = (container as Rga)[$.sequence]
  const isMarker = (run: Run): boolean => {
    const actor = actors.find(site.actors.id(run.actor)) as number
    if (outline.tag === tags.rga) return hasSameParentAsFormer(sequence, actor, run.counter)
    const { parentActor, parentCounter, side } = run.placement
    const isOfOwnPair = parentActor === run.actor && parentCounter >= (outline.runs[0] as Run).counter
    return side === LEFT && !isOfOwnPair && isTextMarker(sequence, { ...run, actor })
  }
  outline.runs = outline.runs.filter((run) => !run.deleted || !isMarker(run))
}

/** A marker has to stay if something was inserted below it. */
function isTextMarker(sequence: Sequence, { actor, counter, count }: Run): boolean {
  if (!sequence.hasAll(actor, counter, count)) return false
  const { tree } = sequence.inspect()
  const row = tree.ids.floor(actor, counter)
  if (tree.spans.count(row) !== count || tree.children(row, LEFT).length + tree.children(row, RIGHT).length > 0)
    return false
  const { parentActor, parentCounter } = sequence.placementOf(actor, counter)
  const kindBefore = (distance: number) =>
    sequence.has(parentActor, parentCounter - distance) &&
    kindOf(sequence, packDot(parentActor, parentCounter - distance))
  return kindBefore(0) === 'single' || [0, 1, 2].some((distance) => kindBefore(distance) === 'closing')
}
