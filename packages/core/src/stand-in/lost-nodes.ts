/**
 * An edit keeps a tree node whose creation is lost. Without a placement it would show at the end of the top level, and
 * so would a node that an edit has put into a lost one. Each gets a placement that is older than all its others.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { partKey } from '../kernel/parts.ts'
import type { TreeOperations as Tree } from '../tree/operations.ts'
import { slotName } from '../types/sibling-order.ts'
import * as tags from '../types/tag-numbers.ts'
import { ROOT, type TreeNode } from '../types/tree-shape.ts'
import type { Placement } from '../types/tree-standings.ts'
import type { Loss, Outline } from './outline.ts'

export function placeNodes(tree: Container, edited: Outline, marks: Outline, { originOf, timeMicros }: Loss): void {
  const [nodes, { site }] = [(tree as Tree)[$.nodes], tree[$.place]]
  const isKept = ({ write: { dot } }: Placement): boolean =>
    originOf({ actor: site.actors.id(dotActor(dot)), counter: dotCounter(dot) }) !== 'lost'
  const stays = (id: string): boolean =>
    id === ROOT || edited.children.has(partKey(id, tags.struct)) || nodes.places.of(id).some(isKept)
  for (const { step, tag } of edited.children.values()) {
    const node = tag === tags.struct && nodes.shown(`${step}`)
    const places = node ? nodes.places.of(node.id) : []
    if (!node || places.some((place) => isKept(place) && stays(place.parent))) continue
    let parent = node.parent as TreeNode
    while (!stays(parent.id)) parent = parent.parent as TreeNode
    const placement = marks.child(`${node.id}/${parent.id}`, tags.lww)
    placement.value = slotName(site, node.slot)
    placement.ageMicros = Math.min(timeMicros, Math.max(0, timeMicros - (places.at(-1)?.write.time ?? 0)) + 1)
  }
}
