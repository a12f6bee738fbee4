/** Copies of whole trees, from which undo makes them again: with deleted nodes and former slots, for older steps. */
import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { findElementId, formatElementId } from '../kernel/element-id.ts'
import * as $ from '../kernel/members.ts'
import { type ContainerCopy, copyOf, markSharedEdit } from '../kernel/shared-edit-marks.ts'
import type { Site } from '../kernel/site.ts'
import type { TreeNodes } from './tree-nodes.ts'
import { ROOT } from './tree-shape.ts'

/** Steps of format 2 have only the nodes that showed, in order, and end with the content. */
type CopiedNode = readonly [
  id: string,
  parent: string,
  ...content: ContainerCopy,
  slot?: string,
  isPresent?: boolean,
  isMarked?: boolean,
]

interface CopiedTree {
  readonly slots: readonly string[]
  readonly nodes: readonly CopiedNode[]
}

export function copyTree(tree: TreeNodes, site: Site): JsonValue {
  const nodes = Array.from(tree.shape.all(), ({ id, parent, slot, isPresent }): CopiedNode => {
    const [tag, content, isShared] = copyOf(tree.recordFor(id))
    const shared = isShared || !site.selves.has(dotActor(slot))
    // A node without a place has no slot.
    const name = slot === 0 ? '' : formatElementId(site, slot)
    return [id, parent?.id ?? ROOT, tag, content, shared, name, isPresent, tree.places.isDeleted(id)]
  })
  const slots = tree.order.slots().filter((slot) => tree.order.standIn(slot) === slot)
  return { slots: slots.map((slot) => formatElementId(site, slot)), nodes } as unknown as JsonValue
}

/** Nodes that others have put somewhere since stay there. */
export function pasteTree(tree: TreeNodes, site: Site, copied: JsonValue): void {
  const { slots, nodes } = (Array.isArray(copied) ? { slots: [], nodes: copied } : copied) as unknown as CopiedTree
  const { order, layout, places, shape } = tree
  const slotOf = (name?: string): number => order.standIn(name ? findElementId(site, name) : undefined)
  layout.settling(() => {
    // The copy of a list element is a new tree, which has none of the slots.
    for (const slot of slots.map(slotOf)) if (!order.has(slot)) order.replace(slot)
    for (const [id, parent, , content, shared, slot, isPresent = true, isMarked = false] of nodes) {
      const wasPresent = layout.isPresent(id)
      if (shape.get(id) === undefined || places.of(id).length === 0) tree.put(id, parent, order.replace(slotOf(slot)))
      const record = tree.recordFor(id)
      record[$.touch]()
      record[$.paste](content)
      if (shared) markSharedEdit(record)
      if (!isPresent && !wasPresent) tree.conceal(id)
      places.markDeleted(id, isMarked)
      layout.noteChanged(id)
    }
  })
}
