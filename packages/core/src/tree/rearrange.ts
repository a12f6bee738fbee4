/** Helpers for rewriting a whole tree node by node, so that editing one node never moves or hides another. */
import * as $ from '../kernel/members.ts'
import type { Tree } from '../types/tree.ts'
import type { TreeNode } from '../types/tree-shape.ts'
import { subtree } from './walks.ts'

/**
 * Pins each displaced node to its current parent. A node is displaced if, for example, its latest parent was purged.
 * Without pinning, it would jump back when that parent is recreated. Call before rewriting a tree.
 */
export function pinPlaces(tree: Tree<unknown>): void {
  const nodes = tree[$.nodes]
  for (const node of [...subtree(nodes.shape.root)]) {
    const { id, parent, slot } = node
    if (nodes.places.of(id)[0]?.parent !== parent?.id) tree[$.edits].move(node, parent as TreeNode, undefined, slot)
  }
}

/**
 * Marks a node's deleted parent as present. Call before moving or deleting the node: a deleted parent is visible only
 * while it has a visible descendant, so it would disappear with its last child.
 */
export function keepParent(tree: Tree<unknown>, id: string): void {
  const parent = tree[$.nodes].shown(id)?.parent
  if (parent?.parent && !parent.isPresent) tree[$.nodes].recordFor(parent.id)[$.touch]()
}
