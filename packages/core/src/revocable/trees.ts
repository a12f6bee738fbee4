/** How the deleted nodes of a tree expire, and how they return after a purge. */

import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { type Decoder, type Inverse, isOwn, noteInverse, unrecorded } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { copyOf, pasteExpired } from '../kernel/copying.ts'
import { formatElementId } from '../kernel/lists/element-id.ts'
import * as $ from '../kernel/members.ts'
import { readWrites } from '../kernel/registers/writes-delta.ts'
import { type CopiedNode, pasteNodes } from '../tree/copy.ts'
import type { Showing } from '../tree/edits.ts'
import type { TreeOperations as Tree } from '../tree/operations.ts'
import { ERASED, type NodePlaces, nodeOf, PURGED } from '../types/node-places.ts'
import type { Slot } from '../types/slots.ts'
import type { TreeNode } from '../types/tree-shape.ts'
import { existenceOf, hasRemains, isAtRisk, isMissed, isPresent, missedEdits } from './existence.ts'
import { isTombstone } from './generation.ts'
import { type Expiring, encodedSize, type Hidden } from './hidden.ts'

const placesOf = (tree: Tree) => tree[$.nodes].places

/** Whether a node has been purged, but not deleted permanently. */
const mayReturn = (places: NodePlaces, id: string): boolean =>
  places.isPurged(id) && places.generation(id).number !== ERASED

/** Returns the nodes that an undo record may show again. */
export function shownBy([does, nodes]: Inverse): string[] {
  if (does === 'remake') return [nodes as string]
  return does === 'show' ? (nodes as unknown as Showing[]).map(([id]) => id) : []
}

/** Reverts the record that `savingDeleted` has made: writes the saved nodes again that have been purged. */
export function restorePurged(tree: Tree, saved: readonly CopiedNode[]): void {
  writeAgain(
    tree,
    saved.filter(([id]) => mayReturn(placesOf(tree), id)),
  )
}

export function purgedTombstones(tree: Tree): Expiring[] {
  return purgedNodes(tree)
    .filter((id) => !hasRemains(tree[$.nodes].slotOf(id)))
    .map((id) => ({ seconds: placesOf(tree).generation(id).seconds, purge: () => erase(tree, [id], undefined) }))
}

/** Adds to the undo of a folder's deletion the nodes in it whose own deletion other users have undone since. */
export function withUndoneChildren(tree: Tree, inverse: Inverse): Inverse {
  const [does, recorded, ...rest] = inverse
  if (does !== 'show') return inverse
  const [shape, places] = [tree[$.shape], placesOf(tree)]
  const states = new Map((recorded as unknown as Showing[]).map((state) => [state[0], state]))
  const deletedAt = places.lastHidden([...states.keys()][0] ?? '')?.time ?? Infinity
  for (const [id, isPresent] of states.values()) {
    const node = isPresent && shape.get(id)
    for (const child of node ? shape.allChildren(node) : []) {
      const write =
        !child.isPresent && !states.has(child.id) && !places.isDeleted(child.id) && places.lastHidden(child.id)
      if (write && write.time > deletedAt && !isOwn(tree, write.dot)) states.set(child.id, [child.id, true, false])
    }
  }
  return [does, [...states.values()], ...rest]
}

function copyNode(tree: Tree, { id, parent, slot, isPresent }: TreeNode): CopiedNode {
  const [record, position] = [tree[$.nodes].recordFor(id), slot ? formatElementId(tree[$.place].site, slot) : '']
  return [id, (parent as TreeNode).id, ...copyOf(record), position, isPresent, placesOf(tree).markOf(id)]
}

/** Runs an edit, and adds the nodes that it hides to the undo step, in case they are purged. */
export function savingDeleted<R>(tree: Tree, edit: () => R): R {
  const { inverses } = tree[$.place].site
  if (inverses === undefined) return edit()
  const { length } = inverses
  const result = edit()
  const saved = inverses
    .slice(length)
    .flatMap(([container, inverse]) => (container === tree ? shownBy(inverse) : []))
    .flatMap((id) => tree[$.shape].get(id) ?? [])
    .filter(({ isPresent }) => !isPresent)
    .map((node) => copyNode(tree, node))
  if (saved.length > 0) noteInverse(tree, 'keep', saved as unknown as JsonValue)
  return result
}

/** Adds the saved content of purged nodes to their late edits. */
function writeAgain(tree: Tree, nodes: readonly CopiedNode[]): void {
  if (nodes.length === 0) return
  tree[$.touch]()
  unrecorded(tree, () => pasteCopies(tree, nodes))
}

function pasteCopies(tree: Tree, nodes: readonly CopiedNode[]): void {
  for (const slot of nodes.flatMap(([id]) => tree[$.nodes].slotOf(id) ?? [])) existenceOf(slot).expectCopy()
  pasteNodes(tree, tree[$.nodes], { slots: [], nodes } as unknown as JsonValue)
}

/** @param number the generation that the nodes are left with. */
function erase(tree: Tree, ids: readonly string[], number: number | undefined): void {
  tree[$.nodes].confirmPlaces()
  tree[$.nodes].erase(ids)
  for (const id of ids) placesOf(tree).setGeneration(id, number)
}

function purgedNodes(tree: Tree): string[] {
  const places = placesOf(tree)
  return places.writes
    .keys()
    .flatMap((key) => nodeOf(key) ?? [])
    .filter((id) => places.isPurged(id))
}

/** Lists each deleted subtree, which expires as a whole, and the late edits of purged nodes. */
export function hiddenNodes(tree: Tree, only: string | undefined): Hidden[] {
  const [nodes, places] = [tree[$.nodes], placesOf(tree)]
  const { shape } = nodes
  const isTop = ({ id, parent }: TreeNode) =>
    only === undefined ? parent === shape.root || parent?.shows : id === only
  const subtrees = [...shape.all()]
    .filter((node) => !node.shows && isTop(node))
    .map((top) => {
      const found = [top]
      for (const node of found) for (const child of shape.allChildren(node)) found.push(child)
      return found.map(({ id }) => id)
    })
  const edited = purgedNodes(tree).filter((id) => id === (only ?? id) && hasRemains(nodes.slotOf(id)))
  return [...subtrees, ...edited.map((id) => [id])].map((ids) => ({
    seconds: ids.reduce((latest, id) => Math.max(latest, places.generation(id).seconds), 0),
    isAwaited: mayReturn(places, ids[0] as string),
    bytes: () => ids.reduce((sum, id) => sum + encodedSize(nodes.slotOf(id)?.child), 0),
    purge: (erases) => erase(tree, ids, Math.max(erases ? ERASED : PURGED, places.generation(ids[0] as string).number)),
  }))
}

/**
 * Reads ahead in a block. The returned function merges the block with `apply`, updates the nodes whose generations may
 * have changed, and has those written again whose purge missed this device's undo or edit.
 */
export function readPurges(tree: Tree, input: Decoder): ((apply: Apply) => void) | undefined {
  const [nodes, { writes }] = [tree[$.nodes], placesOf(tree)]
  if (!nodes.layout.isBuilt && tree.isBottom()) return undefined
  const { single, block, removed } = readWrites(input)
  const { keys, values } = block ?? { keys: single ? [single.key] : [], values: [single?.value] }
  const changed = [...keys, ...(input.context ? writes.keys() : removed.map(({ key }) => key))].flatMap(
    (key) => nodeOf(key) ?? [],
  )
  if (changed.length === 0) return undefined
  return (apply) => {
    const { site } = tree[$.place]
    // This block may be the one that upgrades the document.
    site.raiseFormat(input.format)
    const purged = keys.flatMap((key, i) => (isTombstone(values[i]) && nodeOf(key)) || [])
    const plan = rescueOf(tree, new Set(purged))
    nodes.layout.settling(() => {
      apply()
      for (const id of changed) {
        const slot = nodes.slotOf(id)
        if (slot) existenceOf(slot).refresh()
        nodes.layout.noteChanged(id)
      }
    })
    plan()
  }
}

/** Returns the nodes that this device has edited among those about to be purged, or has placed below one of them. */
function nodesAtRisk(tree: Tree, purged: ReadonlySet<string>): TreeNode[] {
  const [nodes, { site }] = [tree[$.nodes], tree[$.place]]
  const isPlacedHere = ({ id }: TreeNode) =>
    !purged.has(id) && nodes.places.of(id).some(({ write }) => site.isOfDevice(dotActor(write.dot)))
  return [...purged].flatMap((id) => {
    const [node, slot] = [nodes.shown(id), nodes.slotOf(id)]
    if (node === undefined) return []
    return [...(slot && isAtRisk(slot, Infinity) ? [node] : []), ...node.children.filter(isPlacedHere)]
  })
}

/**
 * Saves the nodes at risk with their ancestors. Call the result after merging the purge: it has those written again
 * that would have stayed without the purge.
 */
function rescueOf(tree: Tree, purged: ReadonlySet<string>): () => void {
  const [nodes, places, { site }] = [tree[$.nodes], placesOf(tree), tree[$.place]]
  const { repairs } = site
  const saved = new Map<string, CopiedNode>()
  const atRisk = nodesAtRisk(tree, purged).map((node) => {
    for (
      let at = purged.has(node.id) ? node : (node.parent as TreeNode);
      at.parent && !saved.has(at.id);
      at = at.parent
    )
      saved.set(
        at.id,
        repairs.rescuing(() => copyNode(tree, at)),
      )
    return { id: node.id, path: nodes.recordFor(node.id).path() }
  })
  /** Returns the node itself if it is missing, or else the parent under which it belongs. */
  const firstNeeded = (id: string) => (isMissed(nodes.slotOf(id)) ? id : nodes.shown(id) && places.of(id)[0]?.parent)
  const pasteNeeded = (ids: readonly string[]): void => {
    const needed = new Map<string, CopiedNode>()
    for (const id of ids) {
      let copy = saved.get(firstNeeded(id) ?? '')
      for (; copy && mayReturn(places, copy[0]) && !needed.has(copy[0]); copy = saved.get(copy[1])) {
        // An ancestor stays deleted, and shows only for the sake of the nodes below it.
        needed.set(copy[0], (copy as readonly unknown[]).with(6, isMissed(nodes.slotOf(copy[0]))) as never)
      }
    }
    if (needed.size > 0) pasteCopies(tree, [...needed.values()])
    for (const slot of [...needed.keys()].map((id) => nodes.slotOf(id)).filter(isPresent)) {
      // The name lets two replicas that both do this cancel their doubled counters.
      slot?.state.set(site, null, { timeMicros: site.time(), replica: 'rescued' }, 'unseen')
    }
  }
  return () => {
    const due = atRisk.filter(({ id }) => saved.has(firstNeeded(id) ?? ''))
    const returned = atRisk.flatMap(({ id }) => (purged.has(id) && saved.get(id) ? [saved.get(id) as CopiedNode] : []))
    if (due.length + returned.length === 0) return
    const missed = due.flatMap(({ id, path }) => {
      const slot = nodes.slotOf(id) as Slot
      return isMissed(slot) ? { id, edits: missedEdits(slot, path) } : []
    })
    repairs.rescues.push(() => {
      if (!tree[$.shows]()) return []
      for (const [id, , , content] of returned)
        if (isPresent(nodes.slotOf(id))) pasteExpired(nodes.recordFor(id), content)
      pasteNeeded(due.map(({ id }) => id))
      return missed.flatMap(({ id, edits }) => (places.isPurged(id) && !mayReturn(places, id) ? edits : []))
    })
  }
}
