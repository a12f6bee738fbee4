/** A released entry point. The implementation is `repeat/nodes.ts`. */
import type { Container } from '../kernel/container.ts'
import { RepeatedNodes } from '../repeat/nodes.ts'
import type { Tree } from './tree.ts'

/**
 * Makes the edits between two states of a tree again in a third, and returns whether nothing was left out.
 * @param content writes the content of a node.
 * @deprecated Use `RepeatedEdits`.
 */
export function repeatNodes(
  was: Tree | undefined,
  is: Tree,
  to: Tree,
  content: (was: Container | undefined, is: Container, to: Container | undefined) => void,
): boolean {
  let isComplete = true
  const skip = (): void => {
    isComplete = false
  }
  new RepeatedNodes({ steps: undefined, isDiscarding: false, repeat: content, skip, adapt() {} }).repeat(was, is, to)
  return isComplete
}
