/**
 * Graph-specific undo logic.
 *
 * Adding an edge rewrites the map keys of its nodes, so that they survive a concurrent deletion. With undo enabled, it
 * adds a *pin* instead: an extra write that leaves the existing writes in place and that undo can remove.
 */
import { dotActor } from '../causality/dot.ts'
import { type Container, type Inverse, noteInverse } from '../kernel/container.ts'
import { findElementId, formatElementId } from '../kernel/lists/element-id.ts'
import * as $ from '../kernel/members.ts'
import { isPending } from '../kernel/seen.ts'
import { isEditedByOthers } from '../map/last-editor.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'

/** If a node's key has more writes than this, `pin` replaces them all with one write instead of adding another. */
const PINS_MAX = 16

/** Adds a write (a pin) to a node's key, so that the node survives a concurrent deletion. */
export function pin(nodes: OrMap, id: string): void {
  const { site } = nodes[$.place]
  const slot = nodes.slots.get(id, tags.struct)
  const writes = slot?.state.live() ?? []
  if (!slot || writes.length === 0) return
  if (!site.inverses || writes.length > PINS_MAX) slot.child?.[$.touch]()
  else if (!writes.some(({ dot }) => isPending(site, dot))) {
    nodes[$.touch]()
    slot.state.add(site, null)
    nodes.slots.enqueue(slot)
    noteInverse(nodes, 'unpin', id, formatElementId(site, site.last))
  }
}

/** Undoes or redoes `pin`. */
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
  if (!slot || !writes.some(({ dot }) => dot === pinned)) return
  // If this pin is the node's only remaining write, another user has deleted the node, so remove it.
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

/** Whether another user has created or edited an edge. */
export function isOthersEdge(edges: OrMap, id: string): boolean {
  const content = edges[$.find](id) as Container
  const author = dotActor(edges.presence(id)?.dot ?? 0)
  return !edges[$.place].site.selves.has(author) || isEditedByOthers(content, edges.slots.get(id, content[$.tag]))
}
