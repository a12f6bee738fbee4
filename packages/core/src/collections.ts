/**
 * The code that only a document with lists, maps or trees can run. Each of these types sets it on its site, so that a
 * program without them does not bundle it.
 */

import { isInDeletedNode } from './format-2/hidden-undo.ts'
import { beginUndo, renewSteps } from './format-2/nested-undo.ts'
import { purgeHidden } from './format-2/purging.ts'
import type { Collections } from './kernel/container.ts'
import { sourceOf } from './kernel/derived.ts'
import { readConversions } from './kernel/lists/originals.ts'
import { markOthers } from './kernel/shared-edit-marks.ts'
import { type Tracking, tracking } from './reads/tracking.ts'
import { stepsIn } from './repeat/steps.ts'

/** @internal */
export const collections: Collections & { readonly tracking: Tracking } = {
  beginUndo,
  renewSteps,
  isLocked: isInDeletedNode,
  markOthers,
  purgeHidden,
  readConversions,
  sourceOf,
  stepsIn,
  tracking,
}
