/** Type tags in encoded blocks; never reuse one. They are separate constants so that bundlers can drop unused ones. */
export const gcounter = 1
export const pncounter = 2
export const bcounter = 3
export const gset = 4
export const twoPhaseSet = 5
export const orset = 6
export const lww = 7
export const mvreg = 8
export const ewflag = 9
export const dwflag = 10
export const ormap = 11
export const rga = 12
export const text = 13
export const struct = 14
export const tree = 15

/** Whether a type can be reset. Only resettable types may be nested under a removable key. */
export function isResettable(tag: number): boolean {
  return tag !== gset && tag !== twoPhaseSet && tag !== bcounter
}

/** @deprecated Each type now reports whether it can be decoded lazily. See `kernel/lazy-container.ts`. */
export function isSelfContained(tag: number): boolean {
  return tag !== ormap && tag !== rga && tag !== struct && tag !== tree && tag !== bcounter
}
