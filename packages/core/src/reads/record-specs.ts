import type { Spec } from '../kernel/spec.ts'

/** What `struct` has returned. Other types are stored as structs, too, but have handles of their own. */
export const recordSpecs: WeakSet<Spec> = new WeakSet()
