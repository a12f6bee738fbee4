import type { Spec } from '../kernel/spec.ts'

/** The specs created by `struct`, as opposed to other types that are stored as structs but have their own handles. */
export const recordSpecs: WeakSet<Spec> = new WeakSet()
