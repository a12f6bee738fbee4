/**
 * The keys of `members.ts` that `repeat.ts` uses. Pages load that on demand. If it imported `members.ts`, a bundler would
 * move all keys to a shared chunk, and export and import each of them. Registered symbols can be looked up again instead.
 */
import type * as members from '../kernel/members.ts'

export const childAt: typeof members.childAt = Symbol.for('joinery.childAt') as never
export const find: typeof members.find = Symbol.for('joinery.find') as never
export const known: typeof members.known = Symbol.for('joinery.known') as never
export const place: typeof members.place = Symbol.for('joinery.place') as never
export const reset: typeof members.reset = Symbol.for('joinery.reset') as never
export const shape: typeof members.shape = Symbol.for('joinery.shape') as never
export const shownAt: typeof members.shownAt = Symbol.for('joinery.shownAt') as never
export const standIn: typeof members.standIn = Symbol.for('joinery.standIn') as never
export const tag: typeof members.tag = Symbol.for('joinery.tag') as never
export const touch: typeof members.touch = Symbol.for('joinery.touch') as never
