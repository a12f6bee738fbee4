/** Tree traversal without recursion, because a tree can be arbitrarily deep. */
import type { TreeNode } from '../types/tree-shape.ts'

/** Yields a node and its visible descendants in pre-order. */
export function* subtree(top: TreeNode): Generator<TreeNode> {
  const waiting = [top]
  for (let node = waiting.pop(); node; node = waiting.pop()) {
    yield node
    for (let i = node.children.length - 1; i >= 0; i -= 1) waiting.push(node.children[i] as TreeNode)
  }
}
