/**
 * PN-Counter: a counter that supports increments and decrements (Shapiro et al. 2011).
 *
 * The operations of all replicas add up, and none is lost or counted twice. The value may be negative. Conflicts: none.
 * Space: two numbers per actor. See `BoundedCounter` for a lower bound.
 */
import type { Actor } from '../causality/actor.ts'
import type { Place } from '../kernel/container.ts'
import { Counter } from '../kernel/counters/counter.ts'
import * as $ from '../kernel/members.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** A counter in which the increments and decrements of all replicas add up. It may become negative. */
export class PnCounter extends Counter {
  /** @internal */
  readonly [$.tag]: number = tags.pncounter

  constructor(at: Actor | Place) {
    super(at, 2)
  }

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode(bytes: Uint8Array, actor: Actor): PnCounter {
    return loadEncoded(new PnCounter(actor), bytes)
  }

  /** Increments by a positive safe integer. O(1). Throws `CORE_VALUE_INVALID`, `CORE_LIMIT_EXCEEDED`. */
  increment(by = 1): void {
    this[$.count](this[$.up], by)
  }

  /** Decrements by a positive safe integer. O(1). Throws `CORE_VALUE_INVALID`, `CORE_LIMIT_EXCEEDED`. */
  decrement(by = 1): void {
    this[$.count](this[$.down], by)
  }
}
