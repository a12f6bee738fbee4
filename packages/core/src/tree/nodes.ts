/** The nodes of a tree, and the elementary writes to them. Nothing here checks arguments or records undo steps. */

import { type Container, isOwn } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { YIELDING } from '../revocable/rival-creations.ts'
import { NodePlaces } from '../types/node-places.ts'
import { SiblingOrder } from '../types/sibling-order.ts'
import { Slot, Slots } from '../types/slots.ts'
import { Struct } from '../types/struct.ts'
import * as tags from '../types/tag-numbers.ts'
import { ROOT, type ShapeListener, type TreeNode, type TreeShape } from '../types/tree-shape.ts'
import { TreeLayout, type TreeParts } from './layout.ts'

export class TreeNodes implements TreeParts {
  readonly places: NodePlaces
  readonly records: Slots = new Slots()
  readonly order: SiblingOrder
  readonly layout: TreeLayout
  /** For each node, the `stamp` of the last local change that overwrote another user's existence write. */
  readonly takenOver: Map<string, number> = new Map()
  readonly #tree: Container

  constructor(tree: Container, listener: ShapeListener) {
    const { site, removable, depth } = tree[$.place]
    this.#tree = tree
    this.places = new NodePlaces(site, this.records)
    // Sibling positions have no content, so they do not add to the nesting depth.
    this.order = new SiblingOrder({ ...tree[$.placeOf](ROOT, removable), depth })
    this.layout = new TreeLayout(site, this, listener)
  }

  get shape(): TreeShape {
    return this.layout.shape
  }

  /** Returns the node with an id if it is visible. */
  shown(id: string): TreeNode | undefined {
    const node = this.shape.get(id)
    return node?.parent && node.shows ? node : undefined
  }

  /** Returns the entry that stores a node's content and whether it is present. Also finds deleted nodes. */
  slotOf(id: string): Slot | undefined {
    return this.records.get(id, tags.struct)
  }

  /** Whether a node is present and was last edited by another user. */
  isLastEditedByOthers(id: string): boolean {
    const writes = this.slotOf(id)?.state.live() ?? []
    return writes.some(({ dot }) => !isOwn(this.#tree, dot))
  }

  /** Call before locally editing or deleting a node. Records whether another user edited it last. */
  noteTakeover(id: string): void {
    const { joint, stamp } = this.#tree[$.place].site
    if (joint && this.isLastEditedByOthers(id)) this.takenOver.set(id, stamp)
  }

  /** Returns a node's content record, creating it if necessary. */
  recordFor(id: string): Container {
    const known = this.slotOf(id)?.child
    if (known) return known
    const record = new Struct(this.#tree[$.placeOf](id, true))
    this.addRecord(id, record)
    return record
  }

  addRecord(id: string, record: Container): void {
    this.records.add(new Slot(id, tags.struct, this.#tree[$.place].site.made++, record))
  }

  /** Writes a node's parent and position. The caller updates the shape. */
  put(id: string, parent: string, slot: number): void {
    this.#tree[$.touch]()
    this.places.put(id, parent, slot)
  }

  /** Creates a node under `parent`, before the sibling `before` or as the last child. `write` writes its content. */
  make(id: string, parent: TreeNode, before: TreeNode | undefined, write: () => void): void {
    this.layout.add(id, parent, !before && this.#isOrdered(parent), () => {
      const slot = this.newSlot(parent, before)
      this.put(id, parent.id, slot)
      write()
      return slot
    })
  }

  /**
   * Moves a node under `parent`, which must not be one of its descendants.
   * @param former the id of an earlier position to move the node back to. If given, `before` is ignored.
   */
  move(node: TreeNode, parent: TreeNode, before?: TreeNode, former?: number): void {
    const { shape } = this
    const slot = former === undefined ? this.newSlot(parent, before) : this.order.replace(former)
    this.put(node.id, parent.id, slot)
    shape.cut(node)
    shape.link(node, parent, slot, !before && former === undefined && this.#isOrdered(parent))
  }

  /** Whether all children have known positions. Checks only the last child, because corrupt positions sort last. */
  #isOrdered({ children }: TreeNode): boolean {
    const last = children.at(-1)
    return !last || this.order.has(last.slot)
  }

  newSlot({ children }: TreeNode, before: TreeNode | undefined): number {
    return before ? this.order.addBefore(before.slot) : this.order.addBehind(children.at(-1)?.slot)
  }

  /**
   * Rewrites the current placement of nodes whose latest move lost to a concurrent one. Otherwise the next move could
   * break their cycle differently, and they would change position without having been moved.
   */
  confirmPlaces(): void {
    for (const node of this.layout.takeYielding()) {
      if (!node.parent) continue
      node.slot = this.order.replace(node.slot)
      this.put(node.id, node.parent.id, node.slot)
    }
  }

  /** Writes a node's place again, so that it loses to every concurrent placement. */
  yieldPlace(node: TreeNode): void {
    const { id, parent } = node
    if (!parent) return
    this.confirmPlaces()
    this.layout.settling(() => {
      this.places.removeOwn(id)
      node.slot = this.order.replace(node.slot)
      this.places.put(id, parent.id, node.slot, YIELDING)
      this.layout.noteChanged(id)
    })
  }

  /** Lets a node stand where other users have put it, if they have. */
  withdrawPlace({ id }: TreeNode): void {
    if (!this.places.isContested(id)) return
    this.#tree[$.touch]()
    this.layout.settling(() => {
      this.places.removeOwn(id)
      this.layout.noteChanged(id)
    })
  }

  /**
   * Hides a node by removing the existence writes that the author has seen. Keeps its content. Does not mark the
   * enclosing keys as present, as they may be about to be removed. Must be called inside `settling`.
   */
  conceal(id: string): void {
    const slot = this.slotOf(id)
    if (!slot || slot.state.dot === 0) return
    this.noteTakeover(id)
    slot.state.remove(this.#tree[$.place].site)
    // Reset the stamp so that the next edit marks the node as present again.
    if (slot.child) slot.child[$.place].stamp = 0
    this.records.enqueue(slot)
    this.layout.noteChanged(id)
  }

  /** Removes the content and placements of the given nodes. */
  erase(ids: readonly string[]): void {
    // Hide the nodes first, so that subscribers get no patches for their content.
    this.layout.settling(() => {
      for (const id of ids) this.conceal(id)
    })
    this.layout.settling(() => {
      for (const id of ids) {
        const slot = this.slotOf(id)
        slot?.child?.[$.reset]()
        if (slot) this.records.enqueue(slot)
        this.places.forget(id)
        this.layout.noteChanged(id)
      }
    })
  }
}
