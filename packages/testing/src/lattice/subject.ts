/** A standalone type to test against the lattice laws. */
import type { Actor, Container } from '@joinery/core'
import type { Model } from '../models/model.ts'

export interface Subject<C extends Container, Op> {
  readonly model: Model<C, Op>
  /** Creates an empty value: the bottom of the lattice. */
  create(actor: Actor): C
  decode(bytes: Uint8Array, actor: Actor): C
}

// biome-ignore lint/suspicious/noExplicitAny: operations are known to the model alone.
export type AnySubject = Subject<any, any>
