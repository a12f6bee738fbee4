/** For writing a whole tree node by node: no step may move or hide another node. */
import * as $ from '../kernel/members.ts'
import type { Tree } from '../types/tree.ts'
import type { TreeNode } from '../types/tree-shape.ts'
import { subtree } from './walks.ts'

/**
 * Call it first. It writes the places of the nodes that do not stand where they were put last, for example below a node
 * that was purged. They would jump there when that node is created again.
 */
export function pinPlaces(tree: Tree<unknown>): void {
  const nodes = tree[$.nodes]
  for (const node of [...subtree(nodes.shape.root)]) {
    const { id, parent, slot } = node
    if (nodes.places.of(id)[0]?.parent !== parent?.id) tree[$.edits].move(node, parent as TreeNode, undefined, slot)
  }
}

/**
 * Call it before a node is moved or deleted. A deleted parent shows only as long as something below it does, and would
 * otherwise disappear with its last child.
 */
export function keepParent(tree: Tree<unknown>, id: string): void {
  const parent = tree[$.nodes].shown(id)?.parent
  if (parent?.parent !== undefined && !parent.isPresent) tree[$.nodes].recordFor(parent.id)[$.touch]()
}
