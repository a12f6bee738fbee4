/** A published entry point, kept for compatibility. The implementation is in `repeat/nodes.ts`. */
import type { Container } from '../kernel/container.ts'
import { RepeatedNodes } from '../repeat/nodes.ts'
import type { Tree } from './tree.ts'

/**
 * Replays the edits between the trees `was` and `is` onto `to`. Returns false if any edit was skipped.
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
  new RepeatedNodes({ repeat: content, skip, adapt() {} }).repeat(was, is, to)
  return isComplete
}
