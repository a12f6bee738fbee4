import * as $ from '../kernel/members.ts'
import { changedKeys } from './keys.ts'
import { recordOf } from './records.ts'
import { trackReads } from './track.ts'

/** Relates what selectors read to what patches change. */
export interface Tracking {
  readonly trackReads: typeof trackReads
  readonly changedKeys: typeof changedKeys
}

export const tracking: Tracking = { trackReads, changedKeys }

/** Returns undefined unless the document with this root has a list, a map or a tree. */
export function trackingOf(root: object): Tracking | undefined {
  return (recordOf(root)?.[0][$.place].site.collections as { readonly tracking: Tracking } | undefined)?.tracking
}
