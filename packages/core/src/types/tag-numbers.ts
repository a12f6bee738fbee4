/** The type tags, and what they say about a type. */
import { bcounter, gset, ormap, rga, struct, tree, twoPhaseSet } from '../kernel/tags.ts'

export * from '../kernel/tags.ts'

/** Whether a type can be reset. Only resettable types may be nested under a removable key. */
export function isResettable(tag: number): boolean {
  return tag !== gset && tag !== twoPhaseSet && tag !== bcounter
}

/** @deprecated Each type now reports whether it can be decoded lazily. See `kernel/lazy-container.ts`. */
export function isSelfContained(tag: number): boolean {
  return tag !== ormap && tag !== rga && tag !== struct && tag !== tree && tag !== bcounter
}
