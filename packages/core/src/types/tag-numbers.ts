/** The type tags, and what they say about a type. */
import { bcounter, gset, twoPhaseSet } from '../kernel/tags.ts'

export * from '../kernel/tags.ts'

/** Whether a type can be reset. Only resettable types may be nested under a removable key. */
export function isResettable(tag: number): boolean {
  return tag !== gset && tag !== twoPhaseSet && tag !== bcounter
}
