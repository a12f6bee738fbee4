/**
 * What undo must know of a graph beyond its two maps.
 *
 * Drawing an edge renews the presence of its nodes, so that they survive a concurrent deletion. Where that can be
 * undone, it adds a *pin*: a write beside the present ones, which undo removes again.
 */
import { dotActor } from '../causality/dot.ts'
import { type Container, type Inverse, noteInverse } from '../kernel/container.ts'
import { findElementId, formatElementId } from '../kernel/element-id.ts'
import * as $ from '../kernel/members.ts'
import { isPending } from '../kernel/seen.ts'
import { isEditedByOthers } from '../map/last-editor.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'

/** With more writes than this, a node's presence is renewed as by an edit, which replaces them all. */
const PINS_MAX = 16

/** Lets a node survive a concurrent deletion. */
export function pin(nodes: OrMap, id: string): void {
  const { site } = nodes[$.place]
  const slot = nodes.slots.get(id, tags.struct)
  const writes = slot?.state.live() ?? []
  if (slot === undefined || writes.length === 0) return
  if (site.inverses === undefined || writes.length > PINS_MAX) slot.child?.[$.touch]()
  else if (!writes.some(({ dot }) => isPending(site, dot))) {
    nodes[$.touch]()
    slot.state.add(site, null)
    nodes.slots.enqueue(slot)
    noteInverse(nodes, 'unpin', id, formatElementId(site, site.last))
  }
}

/** Undoes `pin`, or the undo of it. */
export function revertPin(nodes: OrMap, [does, id, name]: Inverse): void {
  if (does === 'pin') pin(nodes, id as string)
  else unpin(nodes, id as string, name as string)
}

function unpin(nodes: OrMap, id: string, name: string): void {
  const { site } = nodes[$.place]
  const slot = nodes.slots.get(id, tags.struct)
  const pinned = findElementId(site, name)
  const writes = slot?.state.live() ?? []
  noteInverse(nodes, 'pin', id)
  if (slot === undefined || !writes.some(({ dot }) => dot === pinned)) return
  // Somebody has deleted the node meanwhile. Only this pin has kept it.
  if (writes.length === 1) {
    nodes.remove(id)
    return
  }
  nodes[$.touch]()
  site.observes = (dot) => dot === pinned
  slot.state.remove(site)
  site.observes = undefined
  nodes.slots.enqueue(slot)
}

/** Whether another user has drawn or edited an edge. */
export function isOthersEdge(edges: OrMap, id: string): boolean {
  const content = edges[$.find](id) as Container
  const author = dotActor(edges.presence(id)?.dot ?? 0)
  return !edges[$.place].site.selves.has(author) || isEditedByOthers(content, edges.slots.get(id, content[$.tag]))
}
