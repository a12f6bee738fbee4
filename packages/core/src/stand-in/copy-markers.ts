/**
 * An assignment to a list element inserts a copy of it, and only one copy stays (`kernel/lists/restored.ts`). If a
 * placeholder were marked as a copy, it could win against later assignments to the element, which has returned.
 */
import type { Container } from '../kernel/container.ts'
import { formatElementId } from '../kernel/lists/element-id.ts'
import { hasSameParentAsFormer } from '../kernel/lists/restored.ts'
import * as $ from '../kernel/members.ts'
import type { Site } from '../kernel/site.ts'
import type { Rga } from '../types/rga.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Outline } from './outline.ts'

/**
 * Takes the markers out of the lists of an outline. Nothing is ever inserted below them.
 * @param container the same container in the document that still has the lost changes.
 * @param site that of the outline.
 */
export function dropCopyMarkers(container: Container, outline: Outline, site: Site): void {
  for (const child of outline.children.values()) {
    const step = typeof child.step === 'number' ? formatElementId(site, child.step) : child.step
    const inner = container[$.childAt]?.(step, child.tag)
    if (inner) dropCopyMarkers(inner, child, site)
  }
  if (outline.tag !== tags.rga) return
  const { actors } = container[$.place].site
  const sequence = (container as Rga)[$.sequence]
  outline.runs = outline.runs.filter(
    ({ actor, counter, deleted }) =>
      !deleted || !hasSameParentAsFormer(sequence, actors.find(site.actors.id(actor)) as number, counter),
  )
}
