/** A standalone type to test against the lattice laws. */
import type { Actor, Container } from '@joinery/core'
import type { Model } from '../models/model.ts'

/** A standalone type under test: how to create and decode it, and what it should do. */
export interface Subject<C extends Container, Op> {
  /** Generates operations and computes the expected value. */
  readonly model: Model<C, Op>
  /** Creates an empty value: the bottom of the lattice. */
  create(actor: Actor): C
  /** Restores a value from its encoded state. */
  decode(bytes: Uint8Array, actor: Actor): C
}

/** A `Subject` with any container and operation types. */
// biome-ignore lint/suspicious/noExplicitAny: operations are known to the model alone.
export type AnySubject = Subject<any, any>
