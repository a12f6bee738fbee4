/**
 * The code that only a document with lists, maps or trees can run. Each of these types sets it on its site, so that a
 * program without them does not bundle it.
 */

import type { Collections, ContainerSite } from './kernel/container.ts'
import { sourceOf } from './kernel/derived.ts'
import { readConversions } from './kernel/lists/originals.ts'
import { markOthers } from './kernel/shared-edit-marks.ts'
import { requireResettable } from './kernel/spec.ts'
import { noteCollection } from './platform/uses.ts'
import { SelectorReader, type Tracking } from './reads/readers.ts'
import { stepsIn } from './repeat/steps.ts'
import { isInDeletedNode } from './revocable/hidden-undo.ts'
import { beginUndo, renewSteps } from './revocable/nested-undo.ts'
import { purgeHidden } from './revocable/purging.ts'
import { isResettable } from './types/tag-numbers.ts'

const collections: Collections & Tracking = {
  beginUndo,
  renewSteps,
  isLocked: isInDeletedNode,
  markOthers,
  purgeHidden,
  readConversions,
  sourceOf,
  stepsIn,
  SelectorReader,
  requireResettable: (tag) => requireResettable({ resettable: isResettable(tag) }),
}

export function attachCollections(site: ContainerSite): void {
  noteCollection()
  site.collections = collections
}
