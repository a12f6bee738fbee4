/**
 * G-Counter: a grow-only counter (Shapiro, Preguiça, Baquero, Zawirski, "A comprehensive study of convergent and
 * commutative replicated data types", 2011).
 *
 * Each replica counts independently and the value is the sum, so no increment is lost or counted twice. Conflicts:
 * none; the larger total wins per actor. Space: one number per actor that ever counted. See `PnCounter` for decrements
 * and `BoundedCounter` for a lower bound.
 */
import type { Actor } from '../causality/actor.ts'
import type { Place } from '../kernel/container.ts'
import { Counter } from '../kernel/counters/counter.ts'
import * as $ from '../kernel/members.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** A counter that only increases. Its value is the sum of the increments of all replicas. */
export class GCounter extends Counter {
  /** @internal */
  readonly [$.tag]: number = tags.gcounter

  constructor(at: Actor | Place) {
    super(at, 1)
  }

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode(bytes: Uint8Array, actor: Actor): GCounter {
    return loadEncoded(new GCounter(actor), bytes)
  }

  /**
   * Increments the counter. O(1). Throws `CORE_LIMIT_EXCEEDED` if this actor's total would exceed 2^53-1.
   * @param by a positive safe integer. Other values throw `CORE_VALUE_INVALID`.
   */
  increment(by = 1): void {
    this[$.count](this[$.up], by)
  }
}
