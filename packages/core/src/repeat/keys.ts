/**
 * The symbols from `members.ts` that the lazily loaded `repeat.ts` uses. They are looked up with `Symbol.for`, because
 * importing them would make bundlers move all symbols to a shared chunk, with an export and import for each.
 */
import type * as members from '../kernel/members.ts'

export const childAt: typeof members.childAt = Symbol.for('joinery.childAt') as never
export const copyWord: typeof members.copyWord = Symbol.for('joinery.copyWord') as never
export const find: typeof members.find = Symbol.for('joinery.find') as never
export const known: typeof members.known = Symbol.for('joinery.known') as never
export const moves: typeof members.moves = Symbol.for('joinery.moves') as never
export const parts: typeof members.parts = Symbol.for('joinery.parts') as never
export const place: typeof members.place = Symbol.for('joinery.place') as never
export const reset: typeof members.reset = Symbol.for('joinery.reset') as never
export const shape: typeof members.shape = Symbol.for('joinery.shape') as never
export const shownAt: typeof members.shownAt = Symbol.for('joinery.shownAt') as never
export const standIn: typeof members.standIn = Symbol.for('joinery.standIn') as never
export const tag: typeof members.tag = Symbol.for('joinery.tag') as never
export const touch: typeof members.touch = Symbol.for('joinery.touch') as never
