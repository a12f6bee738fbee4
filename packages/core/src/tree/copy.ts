/** Copies tree nodes for undo. Includes deleted nodes and their former positions, which older undo steps refer to. */

import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { type Container, noteInverse, unrecorded } from '../kernel/container.ts'
import { copyOf, pasteValue } from '../kernel/copying.ts'
import * as $ from '../kernel/members.ts'
import { type ContainerCopy, markSharedEdit } from '../kernel/shared-edit-marks.ts'
import type { Site } from '../kernel/site.ts'
import { noteLastEditor } from '../map/last-editor.ts'
import type { Mark } from '../types/node-places.ts'
import { slotName } from '../types/sibling-order.ts'
import { ROOT, type TreeNode } from '../types/tree-shape.ts'
import type { TreeNodes } from './nodes.ts'

/** A copied node. Undo format 2 lists only visible nodes, in order, and has no fields after `content`. */
export type CopiedNode = readonly [
  id: string,
  parent: string,
  ...content: ContainerCopy,
  slot?: string,
  isPresent?: boolean,
  mark?: Mark,
]

interface CopiedTree {
  readonly slots: readonly string[]
  readonly nodes: readonly CopiedNode[]
}

export function copyNodes(tree: TreeNodes, site: Site, copied: Iterable<TreeNode>): JsonValue {
  const nodes = Array.from(copied, ({ id, parent, slot, isPresent }): CopiedNode => {
    noteLastEditor(tree.slotOf(id))
    const [tag, content, isShared] = copyOf(tree.recordFor(id))
    const shared = isShared || !site.selves.has(dotActor(slot))
    return [id, parent?.id ?? ROOT, tag, content, shared, slotName(site, slot), isPresent, tree.places.markOf(id)]
  })
  const slots = tree.order.slots().filter((slot) => tree.order.standIn(slot) === slot)
  return { slots: slots.map((slot) => slotName(site, slot)), nodes } as unknown as JsonValue
}

/** Removes nodes and their descendants, saving a copy for undo. Keeps their positions because moves refer to them. */
export function eraseNodes(container: Container, tree: TreeNodes, ids: readonly string[]): void {
  const { shape } = tree
  const nodes = new Set(ids.flatMap((id) => shape.get(id) ?? []))
  if (nodes.size === 0) return
  for (const node of nodes) for (const child of shape.allChildren(node)) nodes.add(child)
  const { site } = container[$.place]
  if (site.inverses) noteInverse(container, 'paste', copyNodes(tree, site, nodes))
  unrecorded(container, () => tree.erase(Array.from(nodes, ({ id }) => id)))
}

/** Restores copied nodes, replacing deleted ones with the same ids. Nodes revived by others' edits stay in place. */
export function pasteNodes(container: Container, tree: TreeNodes, copied: JsonValue): void {
  const { slots, nodes } = (Array.isArray(copied) ? { slots: [], nodes: copied } : copied) as unknown as CopiedTree
  const { order } = tree
  const ids = nodes.map(([id]) => id)
  container[$.touch]()
  eraseNodes(
    container,
    tree,
    ids.filter((id) => !tree.shown(id)),
  )
  // If the enclosing list element was copied, this is a new tree and its sibling positions must be recreated.
  for (const slot of slots.map((name) => order.named(name))) if (!order.has(slot)) order.replace(slot)
  unrecorded(container, () =>
    tree.layout.settling(() => {
      for (const node of nodes) pasteNode(tree, node)
    }),
  )
  noteInverse(container, 'erase', ids)
}

function pasteNode(tree: TreeNodes, node: CopiedNode): void {
  const [id, parent, , content, shared, slot, isPresent = true, mark = false] = node
  const { order, layout, places } = tree
  const [wasPresent, wasPurged] = [layout.isPresent(id), places.isPurged(id)]
  if (places.of(id).length === 0) tree.put(id, parent, order.replace(order.named(slot)))
  const record = tree.recordFor(id)
  record[$.touch]()
  pasteValue(record, content)
  if (shared) markSharedEdit(record)
  if (!isPresent && !wasPresent) tree.conceal(id)
  // The tombstone tells other late editors that the node has been purged, even if a snapshot brings it with the copy.
  if (!(wasPurged && layout.isPresent(id) && !mark)) places.markDeleted(id, mark)
  layout.noteChanged(id)
}
