/**
 * Edits of a tree, and how each is undone. Their arguments were checked.
 *
 * An edit that may bring something back records an anchor: the nearest present node above, after the edit. If the
 * anchor no longer shows, somebody has deleted it since, and undo does not revive it by putting a node below it.
 */
import { dotActor } from '../causality/dot.ts'
import {
  type Container,
  type ContainerSite,
  type Inverse,
  isShared,
  noteInverse,
  unrecorded,
} from '../kernel/container.ts'
import { findElementId, formatElementId } from '../kernel/element-id.ts'
import * as $ from '../kernel/members.ts'
import {
  type ContainerCopy,
  copyOf,
  isKeptByUndo,
  markSharedEdit,
  unmarkSharedEdit,
} from '../kernel/shared-edit-marks.ts'
import type { TreeNodes } from './tree-nodes.ts'
import { ROOT, subtree, type TreeNode } from './tree-shape.ts'

/** Whether a node is present, and whether it was deleted itself and not only with a node above it. */
export type Showing = readonly [id: string, isPresent: boolean, isMarked: boolean]

/** A node, the slot that it was moved to, and the parent and slot that it left. Steps of format 2 have no anchor. */
type MoveNote = readonly [id: string, put: string, parent: string, left: string, anchor?: string]

/** The deleted node whose id a new one has taken. */
type Replaced = readonly [isMarked: boolean, parent: string, slot: string, content: ContainerCopy]

export class TreeEdits {
  readonly #tree: Container
  readonly #nodes: TreeNodes
  readonly #site: ContainerSite
  /** Moves that the undo in progress cannot take back before others, as they would close a circle. */
  #postponed: { readonly stamp: number; readonly moves: Set<MoveNote> } | undefined

  constructor(tree: Container, nodes: TreeNodes) {
    this.#tree = tree
    this.#nodes = nodes
    this.#site = tree[$.place].site
  }

  /** Makes a node, in place of a deleted one with the same id. `fill` writes its content. */
  create(id: string, parent: TreeNode, before: TreeNode | undefined, fill: (record: Container) => void): Container {
    const nodes = this.#nodes
    this.#tree[$.touch]()
    const record = nodes.recordFor(id)
    const deleted = nodes.shape.get(id)
    const replaced = deleted === undefined ? [] : this.#vacate(deleted, record)
    unmarkSharedEdit(record)
    // Undo takes away the node as a whole.
    unrecorded(this.#tree, () =>
      nodes.make(id, parent, before, () => {
        record.observedReset()
        nodes.places.markDeleted(id, false)
        try {
          fill(record)
        } catch (error) {
          // If the application catches this within the change, nothing of the node remains.
          nodes.erase([id])
          throw error
        }
      }),
    )
    noteInverse(this.#tree, 'unmake', id, ...replaced)
    return record
  }

  /** Lists the children of a deleted node as deleted by themselves, and returns what undo needs to put the node back. */
  #vacate(node: TreeNode, record: Container): Replaced | [] {
    const { shape, places } = this.#nodes
    const children = shape.allChildren(node)
    this.show(children.map(({ id }) => [id, false, true]))
    if (this.#site.inverses === undefined) return []
    return [places.isDeleted(node.id), node.parent?.id ?? ROOT, formatElementId(this.#site, node.slot), copyOf(record)]
  }

  /** @param former a slot that the node had, and returns to. */
  move(node: TreeNode, parent: TreeNode, before?: TreeNode, former?: number): void {
    const site = this.#site
    this.#nodes.confirmPlaces()
    const from = node.parent as TreeNode
    const left = node.slot
    const isRecorded = this.#site.inverses !== undefined
    // The new place hides who wrote this one.
    if (isRecorded && this.#isPlacedByOthers(node.id)) markSharedEdit(this.#nodes.recordFor(node.id))
    this.#nodes.move(node, parent, before, former)
    if (!isRecorded) return
    const [put, was] = [formatElementId(site, node.slot), formatElementId(site, left)]
    noteInverse(this.#tree, 'move', node.id, put, from.id, was, anchorAt(from))
  }

  /** Deletes or restores nodes. @param states each node after its parent. */
  show(states: readonly Showing[]): void {
    const nodes = this.#nodes
    if (states.length === 0) return
    this.#tree[$.touch]()
    this.noteShowing(states.map(([id]) => id))
    unrecorded(this.#tree, () =>
      nodes.layout.settling(() => {
        for (const [id, isPresent, isMarked] of states) {
          if (isPresent) nodes.slotOf(id)?.child?.[$.touch]()
          else nodes.conceal(id)
          nodes.places.markDeleted(id, isMarked)
        }
      }),
    )
  }

  /** Records whether nodes are present, before that changes. @param ids each node after its parent. */
  noteShowing(ids: readonly string[]): void {
    if (this.#site.inverses === undefined) return
    const { layout, places, shape } = this.#nodes
    const states = ids.map((id) => [id, layout.isPresent(id), places.isDeleted(id)])
    noteInverse(this.#tree, 'show', states, anchorAt(shape.get(ids[0] as string)?.parent))
  }

  revert([does, ...needs]: Inverse): void {
    if (does === 'show') this.#showAgain(needs[0] as unknown as Showing[], needs[1] as string)
    else if (does === 'move') this.#moveBack(needs as unknown as MoveNote)
    else if (does === 'unmake') this.#unmake(needs[0] as string, needs.slice(1) as unknown as Replaced | [])
    else {
      // `bring` and `take`, in steps of format 2.
      const isPresent = does === 'bring'
      this.#showAgain((needs[0] as string[]).map((id, i) => [id, isPresent, !isPresent && i === 0]))
    }
  }

  /** Leaves alone nodes that were purged, and those that others have edited, restored or deleted since. */
  #showAgain(states: readonly Showing[], anchor: string = ROOT): void {
    const { shape, places } = this.#nodes
    const staysDeleted = new Set<TreeNode | undefined>()
    const left = states.filter(([id, isPresent, isMarked]) => {
      const node = shape.get(id)
      if (node === undefined) return false
      if (node.isPresent) return !isPresent && !this.#nodes.slotOf(id)?.state.live().some(this.#isOthers)
      const marks = isMarked ? [] : places.writes.live(id)
      if (staysDeleted.has(node.parent) || (marks.length > 0 && marks.every(this.#isOthers))) staysDeleted.add(node)
      return !staysDeleted.has(node)
    })
    // Below a deleted node they stay hidden, and return when that is restored.
    const mayShow = this.#shows(anchor)
    this.show(left.map(([id, isPresent, isMarked]) => [id, isPresent && mayShow, isMarked]))
  }

  #shows(id: string): boolean {
    return id === ROOT || this.#nodes.shown(id) !== undefined
  }

  #unmake(id: string, [isMarked = true, parent, slot, content]: Replaced | []): void {
    const node = this.#nodes.shown(id)
    if (node === undefined || this.isKept(id)) return
    if (content !== undefined) {
      const record = this.#nodes.recordFor(id)
      record.observedReset()
      record[$.paste](content[1])
      if (content[2]) markSharedEdit(record)
    }
    this.show([[id, false, isMarked]])
    if (parent !== undefined) this.#moveBack([id, formatElementId(this.#site, node.slot), parent, slot as string])
  }

  /** Whether undo keeps a node that it would delete, because others have edited or moved it or one below it. */
  isKept(id: string): boolean {
    const top = this.#nodes.shown(id)
    if (top === undefined) return false
    for (const node of subtree(top)) {
      const record = this.#nodes.recordFor(node.id)
      if (isShared(record) || isKeptByUndo(record) || this.#isPlacedByOthers(node.id)) return true
    }
    return false
  }

  #isPlacedByOthers(id: string): boolean {
    const last = this.#nodes.places.of(id)[0]
    return last !== undefined && this.#isOthers(last.write)
  }

  readonly #isOthers = ({ dot }: { readonly dot: number }): boolean => !this.#site.selves.has(dotActor(dot))

  /** Puts a node back where it stood, unless it was moved again. */
  #moveBack(note: MoveNote): void {
    const { stamp } = this.#site
    if (this.#postponed?.stamp !== stamp) this.#postponed = { stamp, moves: new Set() }
    const { moves } = this.#postponed
    moves.add(note)
    for (let size = 0; size !== moves.size; ) {
      size = moves.size
      for (const move of moves) if (this.#tryMoveBack(move)) moves.delete(move)
    }
  }

  /** Returns false if the former parent is now below the node. */
  #tryMoveBack([id, put, parent, left, anchor = ROOT]: MoveNote): boolean {
    const { shape, order } = this.#nodes
    const [node, above] = [shape.get(id), shape.get(parent)]
    if (node === undefined || above === undefined || !this.#shows(anchor)) return true
    if (node.slot !== order.standIn(findElementId(this.#site, put))) return true
    if (shape.isAbove(node, above)) return false
    this.move(node, above, undefined, order.standIn(findElementId(this.#site, left)))
    return true
  }
}

function anchorAt(node: TreeNode | undefined): string {
  let at = node
  while (at !== undefined && !at.isPresent) at = at.parent
  return at?.id ?? ROOT
}
