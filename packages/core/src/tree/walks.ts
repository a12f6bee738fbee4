/** Walks through the shape of a tree. None recurses, as a tree may have any depth. */
import type { TreeNode } from '../types/tree-shape.ts'

/** A node and everything that shows below it, each before its children. */
export function* subtree(top: TreeNode): Generator<TreeNode> {
  const waiting = [top]
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    yield node
    for (let i = node.children.length - 1; i >= 0; i -= 1) waiting.push(node.children[i] as TreeNode)
  }
}

/** The number of levels that a node and those that show below it take. */
export function heightOf(top: TreeNode): number {
  let height = 0
  for (let level = [top]; level.length > 0; level = level.flatMap(({ children }) => children)) height += 1
  return height
}
