/** The rules of undo for content inside lists, maps and trees, each of which sets them on its site. */
import type { NestedUndo } from '../kernel/container.ts'
import { markOthers } from '../kernel/shared-edit-marks.ts'
import { withWholeCreations } from './creation-undo.ts'
import { isInDeletedNode, unlockHidden } from './hidden-undo.ts'

export const nestedUndo: NestedUndo = {
  begin(root, step) {
    const effects = withWholeCreations(root, step)
    unlockHidden(root, effects)
    return effects
  },
  isLocked: isInDeletedNode,
  markOthers,
}
