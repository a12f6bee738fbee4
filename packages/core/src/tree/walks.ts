/** A walk through the shape of a tree. It does not recurse, as a tree may have any depth. */
import type { TreeNode } from '../types/tree-shape.ts'

/** A node and everything that shows below it, each before its children. */
export function* subtree(top: TreeNode): Generator<TreeNode> {
  const waiting = [top]
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    yield node
    for (let i = node.children.length - 1; i >= 0; i -= 1) waiting.push(node.children[i] as TreeNode)
  }
}
