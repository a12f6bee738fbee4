/**
 * The in-memory parent-child structure of a tree. A node is visible while it is present or has a visible child, so
 * nodes added to a concurrently deleted parent are not lost.
 */

import { firstWhere } from '../lists.ts'
import { ROOT } from '../tree/root.ts'

export { ROOT }

/** Sibling lists up to this length are searched linearly instead of by binary search. */
const FEW = 100

export class TreeNode {
  readonly id: string
  /** Undefined for the root, and while the node is being moved. */
  parent: TreeNode | undefined
  /** The node's id in the tree's `SiblingOrder`, which determines its position among its siblings. */
  slot = 0
  isPresent = false
  /** The visible children, in order. */
  children: TreeNode[] = []
  /** The id of the last `hasCircle` traversal that visited this node. */
  walk = 0

  constructor(id: string) {
    this.id = id
  }

  get shows(): boolean {
    return this.isPresent || this.children.length > 0
  }
}

/** A node's position, and whether it is present. */
export interface Standing {
  readonly parent: TreeNode
  readonly slot: number
  readonly isPresent: boolean
}

/** Notified when the child at an index appears or disappears. The child is in the shape during both calls. */
export interface ShapeListener {
  inserted(parent: TreeNode, index: number): void
  deleted(parent: TreeNode, index: number): void
}

export class TreeShape {
  readonly root: TreeNode = new TreeNode(ROOT)
  readonly #nodes = new Map<string, TreeNode>([[ROOT, this.root]])
  readonly #rank: (slot: number) => number
  readonly #listener: ShapeListener
  /** The children of each node, including deleted ones. Built on first use. */
  #below: Map<TreeNode, Set<TreeNode>> | undefined

  /** @param rank returns the index of a node's position id (`slot`) in the sibling order. */
  constructor(rank: (slot: number) => number, listener: ShapeListener) {
    this.#rank = rank
    this.#listener = listener
  }

  get size(): number {
    return this.#nodes.size
  }

  get(id: string): TreeNode | undefined {
    return this.#nodes.get(id)
  }

  /** Returns the node with an id, creating it if necessary. */
  node(id: string): TreeNode {
    let node = this.#nodes.get(id)
    if (!node) {
      node = new TreeNode(id)
      this.#nodes.set(id, node)
    }
    return node
  }

  /** Yields all nodes except the root, including deleted ones. */
  *all(): Iterable<TreeNode> {
    for (const node of this.#nodes.values()) if (node !== this.root) yield node
  }

  drop(node: TreeNode): void {
    this.cut(node)
    this.#nodes.delete(node.id)
  }

  /** Returns a node's children, including deleted ones, in no particular order. The first call is O(n). */
  allChildren(node: TreeNode): TreeNode[] {
    if (!this.#below) {
      this.#below = new Map()
      for (const each of this.all()) this.#enter(each)
    }
    return [...(this.#below.get(node) ?? [])]
  }

  #enter(node: TreeNode): void {
    const { parent } = node
    if (parent) this.#below?.set(parent, (this.#below.get(parent) ?? new Set<TreeNode>()).add(node))
  }

  /** Detaches a node and its subtree from its parent. */
  cut(node: TreeNode): void {
    const { parent } = node
    if (!parent) return
    if (node.shows) this.#vanish(node)
    node.parent = undefined
    const siblings = this.#below?.get(parent)
    if (siblings?.delete(node) && siblings.size === 0) this.#below?.delete(parent)
  }

  /** Hides a node, along with any deleted ancestors that were visible only because of that node. */
  #vanish(node: TreeNode): void {
    let top = node
    while (top.parent?.parent && !top.parent.isPresent && top.parent.children.length === 1) {
      top = top.parent
    }
    const parent = top.parent as TreeNode
    const index = this.#indexOf(parent.children, top)
    this.#listener.deleted(parent, index)
    parent.children.splice(index, 1)
    for (let at = node; at !== top; at = at.parent as TreeNode) at.parent?.children.pop()
  }

  /** Attaches a detached node to a parent. @param isLast whether the node is known to sort after all its siblings. */
  link(node: TreeNode, parent: TreeNode, slot: number, isLast = false): void {
    node.parent = parent
    node.slot = slot
    this.#enter(node)
    if (node.shows) this.#appear(node, isLast)
  }

  #appear(node: TreeNode, isLast: boolean): void {
    for (let top = node; top.parent; top = top.parent) {
      const { parent } = top
      const isSeen = parent === this.root || parent.shows
      const index = isLast && top === node ? parent.children.length : this.#indexFor(parent.children, top)
      parent.children.splice(index, 0, top)
      if (isSeen) {
        this.#listener.inserted(parent, index)
        return
      }
    }
  }

  /** Moves several nodes together: detaches them all, shallowest first, then reattaches them from the top down. */
  rearrange(moves: ReadonlyMap<TreeNode, Standing>): void {
    const nodes = [...moves.keys()]
    if (nodes.length > 1) {
      const depths = new Map(nodes.map((node) => [node, depthOf(node)]))
      nodes.sort((a, b) => (depths.get(a) as number) - (depths.get(b) as number))
    }
    for (const node of nodes) this.cut(node)
    for (const node of nodes) node.isPresent = (moves.get(node) as Standing).isPresent
    for (const node of nodes) {
      const way: TreeNode[] = []
      for (let at = node; !at.parent && at !== this.root; at = (moves.get(at) as Standing).parent) way.push(at)
      for (const at of way.reverse()) {
        const { parent, slot } = moves.get(at) as Standing
        this.link(at, parent, slot)
      }
    }
  }

  /** Builds all child lists from the nodes' parents, in the order of `slots`. Does not notify the listener. */
  linkAll(slots: Iterable<number>): void {
    const shown = new Set<TreeNode>([this.root])
    for (const node of this.all()) {
      for (let at: TreeNode | undefined = node.isPresent ? node : undefined; at && !shown.has(at); at = at.parent) {
        shown.add(at)
      }
    }
    const bySlot = new Map<number, TreeNode>()
    for (const node of shown) if (node !== this.root) bySlot.set(node.slot, node)
    for (const slot of slots) {
      const node = bySlot.get(slot)
      if (!node) continue
      node.parent?.children.push(node)
      shown.delete(node)
    }
    // Add the nodes whose sibling positions have not arrived yet, which only happens in a standalone tree.
    for (const node of shown) node.parent?.children.splice(this.#indexFor(node.parent.children, node), 0, node)
  }

  /** The index of a node among its siblings. */
  #indexOf(siblings: readonly TreeNode[], node: TreeNode): number {
    if (siblings.length > FEW) {
      const index = this.#indexFor(siblings, node)
      if (siblings[index] === node) return index
    }
    return siblings.indexOf(node)
  }

  /** Returns the index at which a node belongs among its siblings. */
  #indexFor(siblings: readonly TreeNode[], node: TreeNode): number {
    const rank = this.#rank(node.slot)
    const isBefore = (other: TreeNode): boolean => {
      const order = this.#rank(other.slot) - rank
      return order === 0 ? other.id < node.id : order < 0
    }
    // Most nodes are added at the end.
    const last = siblings.at(-1)
    if (!last || isBefore(last)) return siblings.length
    return firstWhere(siblings.length, (i) => !isBefore(siblings[i] as TreeNode))
  }

  /** Whether the parent links contain a cycle. */
  hasCircle(): boolean {
    let walk = 0
    for (const node of this.all()) {
      walk += 1
      for (let at: TreeNode | undefined = node; at; at = at.parent) {
        if (at.walk === walk) return true
        if (at.walk > 0) break
        at.walk = walk
      }
    }
    return false
  }

  /** Returns the child indices that lead from the root to a node, or undefined if the node is hidden. */
  indicesOf(node: TreeNode): number[] | undefined {
    const indices: number[] = []
    let at = node
    for (; at.parent; at = at.parent) {
      if (!at.shows) return undefined
      indices.push(this.#indexOf(at.parent.children, at))
    }
    return at === this.root ? indices.reverse() : undefined
  }

  /** Whether `node` is `other` or one of its ancestors. */
  isAbove(node: TreeNode, other: TreeNode): boolean {
    for (let at: TreeNode | undefined = other; at; at = at.parent) if (at === node) return true
    return false
  }
}

/** Returns the number of ancestors of a node: 0 for the root. */
export function depthOf(node: TreeNode): number {
  let depth = 0
  for (let at = node.parent; at; at = at.parent) depth += 1
  return depth
}
