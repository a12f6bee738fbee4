/**
 * Tree edits and their undo. Callers validate the arguments.
 *
 * Each undo record stores how many consecutive ancestors of its node were deleted. A higher count at undo time means
 * that someone has since deleted an ancestor, which undo must not revive by putting a node under it.
 */

import {
  type Container,
  type ContainerSite,
  type Inverse,
  isOwn,
  noteInverse,
  unrecorded,
} from '../kernel/container.ts'
import { copyOf, pasteValue } from '../kernel/copying.ts'
import * as $ from '../kernel/members.ts'
import {
  type ContainerCopy,
  isKeptByUndo,
  isShared,
  markSharedEdit,
  unmarkSharedEdit,
} from '../kernel/shared-edit-marks.ts'
import { noteLastEditor } from '../map/last-editor.ts'
import { hasRival, withdrawValues, yieldValues } from '../revocable/rival-creations.ts'
import type { Mark } from '../types/node-places.ts'
import { slotName } from '../types/sibling-order.ts'
import { ROOT, type TreeNode } from '../types/tree-shape.ts'
import type { TreeNodes } from './nodes.ts'
import { subtree } from './walks.ts'

/** Whether a node is present, and whether it was deleted directly rather than along with an ancestor. */
export type Showing = readonly [id: string, isPresent: boolean, mark: Mark]

/**
 * The undo record of a move: the node, its new position, and its old parent and position. Undo format 2 has only these
 * four fields. Format 3 lacks `to`, the new parent.
 */
type MoveNote = readonly [id: string, put: string, parent: string, left: string, deletedAbove?: number, to?: string]

/** The saved state of a node whose id was reused by another node. Undo and redo swap the two nodes. */
type Replaced = readonly [mark: Mark, parent: string, slot: string, content: ContainerCopy]

/** The undo or redo record of a node's creation. Undo format 2 has only the id. */
type CreationNote = readonly [id: string, deletedAbove?: number, replaced?: Replaced]

/** The `stamp` of the change that recorded each node state. States from an earlier session have no entry. */
const recordedAt = /* @__PURE__ */ new WeakMap<Showing, number>()

export class TreeEdits {
  readonly #tree: Container
  readonly #nodes: TreeNodes
  readonly #site: ContainerSite
  /** Moves that the current undo must revert later, because reverting them now would create a cycle. */
  #postponed: { readonly stamp: number; readonly moves: Set<MoveNote> } | undefined

  constructor(tree: Container, nodes: TreeNodes) {
    this.#tree = tree
    this.#nodes = nodes
    this.#site = tree[$.place].site
  }

  /** Creates a node, replacing any deleted node with the same id. `fill` writes its content. */
  create(id: string, parent: TreeNode, before: TreeNode | undefined, fill: (record: Container) => void): Container {
    const nodes = this.#nodes
    this.#tree[$.touch]()
    const record = nodes.recordFor(id)
    const deleted = nodes.shape.get(id)
    // Mark the replaced node's children as directly deleted.
    if (deleted) this.show(nodes.shape.allChildren(deleted).map((child) => [child.id, false, true]))
    const replaced = !deleted || !this.#site.inverses ? [] : [this.#saved(deleted)]
    unmarkSharedEdit(record)
    this.#site.migration?.deleted.delete(record)
    // Undo removes the whole node, so the individual writes need no undo records.
    unrecorded(this.#tree, () =>
      nodes.make(id, parent, before, () => {
        record.observedReset()
        nodes.places.markDeleted(id, false)
        try {
          fill(record)
        } catch (error) {
          // Erase the partial node, in case the application catches the error and continues the change.
          nodes.erase([id])
          throw error
        }
      }),
    )
    noteInverse(this.#tree, 'unmake', id, 0, ...replaced)
    return record
  }

  #saved({ id, parent, slot }: TreeNode): Replaced {
    const nodes = this.#nodes
    return [nodes.places.markOf(id), parent?.id ?? ROOT, slotName(this.#site, slot), copyOf(nodes.recordFor(id))]
  }

  /** @param former the id of an earlier position to move the node back to. */
  move(node: TreeNode, parent: TreeNode, before?: TreeNode, former?: number): void {
    const site = this.#site
    this.#nodes.confirmPlaces()
    const from = node.parent as TreeNode
    const left = node.slot

    // This move overwrites the other user's placement, so mark the node as edited by others for undo.
    if (site.inverses && this.#isPlacedByOthers(node.id)) markSharedEdit(this.#nodes.recordFor(node.id))
    this.#nodes.move(node, parent, before, former)
    if (!site.inverses) return
    const put = slotName(site, node.slot)
    const was = slotName(site, left)
    noteInverse(this.#tree, 'move', node.id, put, from.id, was, deletedFrom(from), parent.id)
  }

  /** Deletes or restores nodes. @param states the target states, parents before children. */
  show(states: readonly Showing[]): void {
    const nodes = this.#nodes
    if (states.length === 0) return
    this.#tree[$.touch]()
    this.#noteShowing(states.map(([id]) => id))
    for (const [id, , mark] of states) if (this.#replacesMark(id, mark)) nodes.places.markDeleted(id, false)
    unrecorded(this.#tree, () =>
      nodes.layout.settling(() => {
        for (const [id, isPresent, mark] of states) {
          if (this.#site.joint) noteLastEditor(nodes.slotOf(id))
          if (isPresent) this.#bringBack(nodes.recordFor(id))
          else nodes.conceal(id)
          nodes.places.markDeleted(id, mark)
        }
      }),
    )
  }

  /**
   * Whether `mark` replaces a node's deletion mark. A deleted node can stay visible through a child or concurrent edit,
   * so a second user can delete it again. That deletion replaces the original mark, and undoing it restores the mark.
   */
  #replacesMark(id: string, mark: Mark): boolean {
    if (!mark) return false
    const present = this.#nodes.places.markOf(id)
    return mark === true ? typeof present === 'string' && this.#nodes.shown(id) !== undefined : present === true
  }

  #bringBack(record: Container): void {
    this.#site.migration?.deleted.delete(record)
    record[$.touch]()
  }

  /** Records that an edit of a deleted node is about to restore that node. */
  noteRevived(record: Container): void {
    const { inverses } = this.#site
    if (!inverses) return
    // Insert this record before the edit's own inverses, so that undo reverts the edit before deleting the node.
    const inner = inverses.splice(inverses.findLastIndex(([container]) => !isWithin(container, record)) + 1)
    this.#noteShowing([record[$.place].step as string])
    inverses.push(...inner)
  }

  /** Records the nodes' current existence for undo. @param ids parents before children. */
  #noteShowing(ids: readonly string[]): void {
    if (!this.#site.inverses) return
    const { layout, places, shape } = this.#nodes
    const states = ids.map((id): Showing => [id, layout.isPresent(id), places.markOf(id)])
    for (const state of states) recordedAt.set(state, this.#site.stamp)
    noteInverse(this.#tree, 'show', states, deletedFrom(shape.get(ids[0] as string)?.parent))
  }

  revert([does, ...needs]: Inverse): void {
    if (does === 'show') this.#showAgain(needs[0] as unknown as Showing[], needs[1] as number)
    else if (does === 'move') this.#moveBack(needs as unknown as MoveNote)
    else if (does === 'unmake' || does === 'remake') this.#toggle(does === 'remake', needs as unknown as CreationNote)
    else {
      // The `bring` and `take` operations of undo format 2.
      const isPresent = does === 'bring'
      this.#showAgain((needs[0] as string[]).map((id, i) => [id, isPresent, !isPresent && i === 0]))
    }
  }

  /** Shows or hides nodes as recorded. Skips nodes that were purged, or that others edited, restored or deleted. */
  #showAgain(states: readonly Showing[], deletedAbove = Infinity): void {
    const { shape } = this.#nodes
    const staysDeleted = new Set<TreeNode | undefined>()
    const left = states.filter((state) => {
      const [id, isPresent, mark] = state
      const node = shape.get(id)
      if (!node) return false
      if (node.isPresent) return !isPresent && !this.#nodes.isLastEditedByOthers(id) && !this.#isTakenOver(state)
      if (staysDeleted.has(node.parent) || (!mark && this.#isDeletedByOthers(id))) staysDeleted.add(node)
      return !staysDeleted.has(node)
    })
    // If an ancestor has been deleted since, the nodes stay hidden until it is restored.
    const mayShow = hiddenFrom(shape.get(states[0]?.[0] as string)?.parent) <= deletedAbove
    this.show(left.map(([id, isPresent, mark]) => [id, isPresent && mayShow, mark]))
  }

  /**
   * Whether another user has edited a node since `state` recorded it as absent. Detects only edits whose existence
   * write was later overwritten by a local change.
   */
  #isTakenOver(state: Showing): boolean {
    const [id, isPresent] = state
    return !isPresent && (this.#nodes.takenOver.get(id) ?? 0) > (recordedAt.get(state) ?? 0)
  }

  /** Drops states that match `#isTakenOver` from a `show` inverse. A later session lacks the data for this check. */
  withoutTakenOver([does, states, ...rest]: Inverse): Inverse {
    return [does, (states as unknown as Showing[]).filter((state) => !this.#isTakenOver(state)), ...rest]
  }

  #isDeletedByOthers(id: string): boolean {
    // Redo removes the marks that undo restored, even those attributed to other users.
    return typeof this.#nodes.places.markOf(id, this.#site.joint?.isRedoing) === 'string'
  }

  /** Undoes or redoes the creation of a node. */
  #toggle(comes: boolean, [id, deletedAbove = 0, replaced]: CreationNote): void {
    const { shape } = this.#nodes
    const node = shape.get(id)
    if (!node || node.shows === comes) return
    const parent = replaced ? shape.get(replaced[1]) : node.parent
    if (comes && (this.#isDeletedByOthers(id) || hiddenFrom(parent) > deletedAbove)) return
    if (!comes && this.isKept(id)) {
      this.#withdraw(node)
      return
    }
    const opposite = [id, deletedFrom(node.parent), ...(replaced ? [this.#saved(node)] : [])]
    this.#tree[$.touch]()
    unrecorded(this.#tree, () => {
      if (replaced) this.#replace(node, replaced)
      else if (!comes) this.#yield(node)
      this.show([[id, comes, replaced?.[0] ?? !comes]])
    })
    noteInverse(this.#tree, comes ? 'unmake' : 'remake', ...opposite)
  }

  /** Lets a node's values and place lose to those of a concurrent creation. */
  #yield(node: TreeNode): void {
    yieldValues(this.#nodes.recordFor(node.id))
    this.#nodes.yieldPlace(node)
  }

  /** Leaves a node to another user who has created it concurrently. */
  #withdraw(node: TreeNode): void {
    const nodes = this.#nodes
    if (!hasRival(nodes.slotOf(node.id))) return
    const record = nodes.recordFor(node.id)
    const hasOverruledOthers = isKeptByUndo(record)
    withdrawValues(record)
    if (!hasOverruledOthers) nodes.withdrawPlace(node)
  }

  #replace({ id, slot }: TreeNode, [, parent, left, [, content, shared]]: Replaced): void {
    const record = this.#nodes.recordFor(id)
    unmarkSharedEdit(record)
    record.observedReset()
    pasteValue(record, content)
    if (shared) markSharedEdit(record)
    this.#tryMoveBack([id, slotName(this.#site, slot), parent, left])
  }

  /** Whether undo must keep a node because other users have edited or moved it or a descendant. */
  isKept(id: string): boolean {
    const top = this.#nodes.shown(id)
    if (!top) return false
    for (const node of subtree(top)) {
      const record = this.#nodes.recordFor(node.id)
      noteLastEditor(this.#nodes.slotOf(node.id))
      if (isShared(record) || isKeptByUndo(record) || this.#isPlacedByOthers(node.id)) return true
    }
    return false
  }

  #isPlacedByOthers(id: string): boolean {
    const last = this.#nodes.places.of(id)[0]
    return last !== undefined && !isOwn(this.#tree, last.write.dot)
  }

  /** Moves a node back to its previous position, unless it has been moved again. */
  #moveBack(note: MoveNote): void {
    const { stamp } = this.#site
    if (this.#postponed?.stamp !== stamp) this.#postponed = { stamp, moves: new Set() }
    const { moves } = this.#postponed
    moves.add(note)
    for (let size = 0; size !== moves.size;) {
      size = moves.size
      for (const move of moves) if (this.#tryMoveBack(move)) moves.delete(move)
    }
  }

  /** Reverts a move if it still applies. Returns false if the former parent is now a descendant of the node. */
  #tryMoveBack([id, put, parent, left, deletedAbove = Infinity, to]: MoveNote): boolean {
    const { shape, order } = this.#nodes
    const node = shape.get(id)
    const above = shape.get(parent)
    if (!node || !above || hiddenFrom(above) > deletedAbove) return true
    if (!this.#standsAt(node, order.named(put), to)) return true
    if (shape.isAbove(node, above)) return false
    this.move(node, above, undefined, order.named(left))
    return true
  }

  /** Whether a node is at the position `slot`, or directly after it, where another user's undo would put the node. */
  #standsAt(node: TreeNode, slot: number, parent: string | undefined): boolean {
    if (node.slot === slot) return true
    const { order } = this.#nodes
    const rank = order.rank(slot)
    if (rank === undefined || node.parent?.id !== parent) return false
    return node.parent?.children.find((child) => (order.rank(child.slot) ?? rank) > rank) === node
  }
}

function isWithin(container: Container | undefined, outer: Container): boolean {
  return container === outer || (container !== undefined && isWithin(container[$.place].parent, outer))
}

/** Counts the consecutive nodes that are not present, from `node` towards the root. */
const deletedFrom = (node: TreeNode | undefined): number => countUp(node, ({ isPresent }) => !isPresent)

/** Counts the consecutive hidden nodes, from `node` towards the root. */
const hiddenFrom = (node: TreeNode | undefined): number => countUp(node, ({ shows }) => !shows)

function countUp(from: TreeNode | undefined, holds: (node: TreeNode) => boolean): number {
  let count = 0
  for (let at = from; at?.parent && holds(at); at = at.parent) count += 1
  return count
}
